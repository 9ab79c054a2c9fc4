import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { TLSSocket } from "node:tls";
import { stringify } from "yaml";
import { Connection } from "../../components/shared/kubernetes/connection";
import type { Json } from "../../base/json";
import { messageOf } from "../../base/messageOf";
import { certificateAuthority } from "../support/controlPlanes";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid kubeconfig "));
const token = "confidential-token";
const base64 = (text: string): string => Buffer.from(text).toString("base64");
let server: Server;
let url: string;
let pem: { readonly cert: string; readonly key: string };

function write(name: string, content: string | Buffer): string {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, content);
  return file;
}

beforeAll(async () => {
  const own = await certificateAuthority(undefined, ["127.0.0.1"]);
  const other = await certificateAuthority(undefined, ["127.0.0.1"]);
  pem = { cert: own.certificatePem, key: own.privateKeyPem };
  write("pki/own.crt", pem.cert);
  write("pki/own.key", pem.key);
  write("pki/other.crt", other.certificatePem);
  write("pki/other.key", other.privateKeyPem);
  write("pki/token", `${token}\r\n`);
  const options = { ...pem, ca: pem.cert, requestCert: true, rejectUnauthorized: false };
  server = createServer(options, (request, response) => {
    const hasToken = request.headers.authorization === `Bearer ${token}`;
    const hasCertificate = request.socket instanceof TLSSocket && request.socket.authorized;
    response.writeHead(hasToken || hasCertificate ? 200 : 401);
    response.end(JSON.stringify({ by: hasToken ? "token" : "certificate", path: request.url }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterAll(() => {
  server.close();
  rmSync(directory, { recursive: true, force: true });
});

const kubeconfig = (user: object, cluster: object = {}, current = "mine"): string =>
  stringify({
    "current-context": current,
    contexts: [{ name: "mine", context: { cluster: "hybrid", user: "bob" } }],
    clusters: [
      {
        name: "hybrid",
        cluster: { server: url, "certificate-authority": "pki/own.crt", ...cluster },
      },
    ],
    users: [{ name: "bob", user }],
  });

async function ask(files: string): Promise<Json> {
  const connection = Connection.fromKubeconfigFiles(files);
  try {
    return await connection.ask({ method: "GET", path: "/api" });
  } finally {
    connection.close();
  }
}

const askWith = (content: string | Buffer): Promise<Json> => ask(write("config", content));
const files = { "client-certificate": "pki/own.crt", "client-key": "pki/own.key" };

describe("the Kubernetes client connects with", () => {
  it("embedded certificates, which have precedence over files", async () => {
    const user = {
      "client-certificate-data": base64(pem.cert),
      "client-key-data": base64(pem.key),
      "client-key": "missing",
    };
    const text = kubeconfig(user, { "certificate-authority-data": base64(pem.cert) });
    expect(await askWith(text)).toEqual({ by: "certificate", path: "/api" });
  });

  it.each([
    ["files relative to the kubeconfig", files, "certificate"],
    ["an absolute path", { ...files, "client-key": `${directory}/pki/own.key` }, "certificate"],
    ["a token", { token, exec: null }, "token"],
    ["a token file, which has precedence", { token: "old", tokenFile: "pki/token" }, "token"],
  ])("%s", async (_, user, by) => {
    expect(await askWith(kubeconfig(user))).toEqual({ by, path: "/api" });
  });

  it("a token in the text of a kubeconfig, also for a stream", async () => {
    const cluster = { "certificate-authority": `${directory}/pki/own.crt` };
    const connection = Connection.fromKubeconfig(kubeconfig({ token }, cluster));
    const lines: string[] = [];
    try {
      for await (const line of connection.lines("/api", { watch: "1" })) lines.push(line);
    } finally {
      connection.close();
    }
    expect(lines).toEqual(['{"by":"token","path":"/api?watch=1"}']);
  });

  it("a server whose URL has a path", async () => {
    const text = kubeconfig({ token }, { server: `${url}/clusters/a/` });
    expect(await askWith(text)).toMatchObject({ path: "/clusters/a/api" });
  });

  it("a kubeconfig that PowerShell saved", async () => {
    const text = `\uFEFF${kubeconfig({ token }).replaceAll("\n", "\r\n")}`;
    expect(await askWith(Buffer.from(text, "utf16le"))).toMatchObject({ by: "token" });
  });

  it("a list of files, in which the first entry of a name counts", async () => {
    const users = [{ name: "bob", user: { tokenFile: "token" } }];
    const list = ["missing", write("pki/config", stringify({ users })), ""];
    const last = write("config", kubeconfig(files));
    expect(await ask([...list, last].join(":"))).toMatchObject({ by: "token" });
  });

  it("a server of another authority only with insecure-skip-tls-verify", async () => {
    const other = { "certificate-authority": "pki/other.crt" };
    await expect(askWith(kubeconfig({ token }, other))).rejects.toThrow("certificate");
    const insecure = { "certificate-authority": "", "insecure-skip-tls-verify": true };
    expect(await askWith(kubeconfig({ token }, insecure))).toMatchObject({ by: "token" });
  });

  it("a server only if its certificate has the tls-server-name", async () => {
    const text = kubeconfig({ token }, { "tls-server-name": "kubernetes" });
    await expect(askWith(text)).rejects.toThrow("does not match certificate's altnames");
  });
});

const apiVersion = "client.authentication.k8s.io/v1";

/** A user whose plugin prints the next of these statuses at each run, and then repeats the last. */
function pluginUser(...statuses: readonly object[]): object {
  write("runs", "");
  write("statuses", statuses.map((status) => `${JSON.stringify({ status })}\n`).join(""));
  const script = `#!/bin/sh
echo "$KUBERNETES_EXEC_INFO" >>"$RUNS"
head -n "$(wc -l <"$RUNS")" "$1" | tail -n 1`;
  chmodSync(write("bin/plugin", script), 0o700);
  const env = [{ name: "RUNS", value: `${directory}/runs` }];
  return { exec: { apiVersion, command: "bin/plugin", args: [`${directory}/statuses`], env } };
}

describe("an exec plugin", () => {
  const runs = (): readonly string[] =>
    readFileSync(`${directory}/runs`, "utf8").split("\n").filter(Boolean);

  async function askInTwoRounds(user: object): Promise<void> {
    const connection = Connection.fromKubeconfigFiles(write("config", kubeconfig(user)));
    const get = (): Promise<Json> => connection.ask({ method: "GET", path: "/api" });
    try {
      await Promise.all([get(), get(), get()]);
      await get();
    } finally {
      connection.close();
    }
  }

  it("runs once for parallel and later requests", async () => {
    await askInTwoRounds(pluginUser({ token, expirationTimestamp: "2999-01-01T00:00:00Z" }));
    expect(runs().map((line) => JSON.parse(line) as Json)).toMatchObject([
      { apiVersion, kind: "ExecCredential" },
    ]);
  });

  it("runs again when its token has expired", async () => {
    await askInTwoRounds(pluginUser({ token, expirationTimestamp: "2001-01-01T00:00:00Z" }));
    expect(runs()).toHaveLength(2);
  });

  it("runs again when the server rejects its token", async () => {
    const text = kubeconfig(pluginUser({ token: "old" }, { token }));
    expect(await askWith(text)).toMatchObject({ by: "token" });
  });

  it("can issue a certificate", async () => {
    const user = pluginUser({ clientCertificateData: pem.cert, clientKeyData: pem.key });
    expect(await askWith(kubeconfig(user))).toMatchObject({ by: "certificate" });
  });

  it("does not run for a user with a token", async () => {
    await askWith(kubeconfig({ ...pluginUser({ token: "old" }), token }));
    expect(runs()).toEqual([]);
  });
});

const withPlugin = (exec: object) => (): string => kubeconfig({ exec: { apiVersion, ...exec } });

it.each<[string, () => string]>([
  ["users[bob].exec.apiVersion: missing", () => kubeconfig({ exec: { command: "kubelogin" } })],
  ["start no-plugin. Fix: get it", withPlugin({ command: "no-plugin", installHint: "get it" })],
  ["false ended with exit code 1", withPlugin({ command: "false" })],
  ["expected an ExecCredential", withPlugin({ command: "echo", args: [token] })],
  ["provideClusterInfo: not supported", withPlugin({ command: "true", provideClusterInfo: true })],
  ["if the provider of the login is down", () => kubeconfig(pluginUser({ token: "expired" }))],
  ["users[bob].auth-provider: not supported", () => kubeconfig({ "auth-provider": {} })],
  ["users[bob].username: not supported", () => kubeconfig({ username: "bob", password: token })],
  ["users[bob].as: not supported", () => kubeconfig({ token, as: "viewer" })],
  ["clusters[hybrid].proxy-url: not supported", () => kubeconfig({ token }, { "proxy-url": url })],
  ["server: expected an HTTPS URL", () => kubeconfig({ token }, { server: "http://127.0.0.1" })],
  ["users[bob].client-key: missing", () => kubeconfig({ "client-certificate": "pki/own.crt" })],
  ["pki/lost' (ENOENT)", () => kubeconfig({ ...files, "client-key": "pki/lost" })],
  ["got PEM data", () => kubeconfig({ ...files, "client-key": pem.key })],
  ["certificate and its key", () => kubeconfig({ ...files, "client-key": "pki/other.key" })],
  ["context, got 'old'. Fix: select one of mine", () => kubeconfig({ token }, {}, "old")],
  ["context, got ''. Fix: run 'hybrid credentials'", () => ""],
  ["line 2: not valid YAML", () => `users:\n  token: ${token}: a\n`],
  ["rejects the credentials", () => kubeconfig({ token: "expired" })],
])("a kubeconfig is refused with a fix and without secrets: %s", async (expected, text) => {
  const message = await askWith(text()).then(() => "connected", messageOf);
  expect(message).toContain(expected);
  expect(message).toContain("Fix: ");
  expect(message).not.toMatch(/confidential|PRIVATE KEY/);
});

it("names a kubeconfig that does not exist or is a directory", async () => {
  await expect(ask(`${directory}/lost`)).rejects.toThrow("lost: no such file. Fix:");
  await expect(ask(directory)).rejects.toThrow(`${directory}: cannot be read`);
});
