import {
  administratorCredentials,
  type ClientAuthorities,
  programCredentials,
} from "../../components/shared/certificates/credentials";
import { type Properties, secret } from "../../simulation/plugins/values";
import { machineSecrets } from "./machineSecrets";
import type { Planted } from "./plantedSecrets";
import type { Simulation } from "./record";

/** Names of the secrets that providers generate. */
export const generatedNames = [
  ...["etcd", "k8sAggregator", "k8sServiceaccount"].map((name) => `key of ${name}`),
  "cluster secret",
  "bootstrap token",
  "secretbox secret",
  "trustd token",
  "proxmox token",
  "unseal key",
  "password",
];
export type Generated = Readonly<Record<string, Planted>>;

const authorities = machineSecrets().then(({ certs }) => certs);
const plantedKey = (base64: string): Planted => {
  const text = Buffer.from(base64, "base64").toString();
  return { text, core: text.split("\n")[1] ?? "" };
};

/** Private keys of the CAs, and of the client certificates that the program signs. */
export async function signingKeys(): Promise<Generated> {
  const certs = await authorities;
  const now = new Date();
  const client = { talos: "Talos", kubernetes: "Kubernetes" } as const;
  const clients = (["talos", "kubernetes"] as const).flatMap((api) => [
    [`program's key for ${client[api]}`, programCredentials(api, certs)] as const,
    [`administrator's key for ${client[api]}`, administratorCredentials(api, certs, now)] as const,
  ]);
  const keys = clients.map(async ([name, made]) => [name, plantedKey((await made).clientKey)]);
  return {
    "key of k8s": plantedKey(certs.k8s.key),
    "key of os": plantedKey(certs.os.key),
    ...(Object.fromEntries(await Promise.all(keys)) as Generated),
  };
}

const asBase64 = (text: string): string => Buffer.from(text).toString("base64");

/** Provider mocks that return these secrets. They mark the same outputs as secret as the real providers. */
export async function providerMocks(generated: Generated): Promise<Simulation> {
  const { k8s, os } = await authorities;
  const made = (name: string): string => generated[name]?.text ?? "";
  const pair = (name: string): Properties => ({
    cert: asBase64(`certificate of ${name}`),
    key: secret(asBase64(made(`key of ${name}`))),
  });
  const signing = ({ cert, key }: ClientAuthorities["os"]): Properties => ({
    cert,
    key: secret(key),
  });
  const computed: Readonly<Record<string, Properties>> = {
    "talos:machine/secrets:Secrets": {
      machineSecrets: {
        certs: {
          etcd: pair("etcd"),
          k8s: signing(k8s),
          os: signing(os),
          k8sAggregator: pair("k8sAggregator"),
          k8sServiceaccount: { key: secret(made("key of k8sServiceaccount")) },
        },
        cluster: { id: "id", secret: secret(made("cluster secret")) },
        secrets: {
          bootstrapToken: secret(made("bootstrap token")),
          secretboxEncryptionSecret: secret(made("secretbox secret")),
        },
        trustdinfo: { token: secret(made("trustd token")) },
      },
    },
    "hcloud:index/primaryIp:PrimaryIp": { ipAddress: "203.0.113.50" },
    "proxmoxve:user/token:Token": { value: secret(made("proxmox token")) },
    "random:index/randomBytes:RandomBytes": {
      base64: secret(asBase64(made("unseal key"))),
      hex: secret(Buffer.from(made("unseal key")).toString("hex")),
    },
    "random:index/randomPassword:RandomPassword": { result: secret(made("password")) },
  };
  return {
    outputs: ({ type, inputs }) => ({ ...(inputs as object), ...computed[type] }),
    // Like `getConfiguration`, the function returns its inputs without secret marks.
    call: ({ token, inputs }) => {
      const serialized = JSON.stringify(inputs);
      if (token.endsWith("getImage")) return { id: 4_711 };
      return { machineConfiguration: serialized };
    },
  };
}
