import { credentialsIn } from "../../../policies/read/patchCredentials";

const key = btoa("-----BEGIN ED25519 PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEI");

it.each<[string, Readonly<Record<string, unknown>>]>([
  ["password", { kind: "RegistryAuthConfig", username: "me", password: "x" }],
  ["identityToken", { kind: "RegistryAuthConfig", identityToken: "x" }],
  ["auth", { kind: "RegistryAuthConfig", auth: "bWU6eA==" }],
  ["clientIdentity.key", { kind: "RegistryTLSConfig", clientIdentity: { cert: "c", key } }],
  ["privateKey", { kind: "WireguardConfig", privateKey: "x", peers: [{ publicKey: "y" }] }],
  ["peers[0].presharedKey", { kind: "WireguardConfig", peers: [{ presharedKey: "x" }] }],
  ["environment[1]", { environment: ["TS_ROUTES=10.0.0.0/8", "TS_AUTHKEY=x"] }],
  ["environment[0]", { environment: ["TUNNEL_TOKEN=x"] }],
  ["configFiles[0].content", { configFiles: [{ content: "[me]\npassword = x" }] }],
  ["machine.env.https_proxy", { machine: { env: { https_proxy: "http://me:x@proxy:3128" } } }],
  ["keys[0].static.passphrase", { keys: [{ static: { passphrase: "x" } }] }],
])("finds the credential in %s", (path, document) => {
  expect([...credentialsIn(document).keys()]).toEqual([path]);
});

it("finds none in settings with similar names", () => {
  const document = {
    machine: { env: { https_proxy: "http://proxy:3128" }, nodeTaints: [{ key: "gpu" }] },
    cluster: {
      apiServer: { extraArgs: { "anonymous-auth": "false", "token-auth-file": "/etc/tokens" } },
      inlineManifests: [{ contents: "automountServiceAccountToken: false\nsecretName: tls" }],
    },
  };
  expect([...credentialsIn(document)]).toEqual([]);
});
