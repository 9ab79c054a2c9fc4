import { parse, stringify } from "yaml";
import { z } from "zod";
import { valueAt } from "../../../../base/json";
import type { KeyPair } from "../../../talos/secrets";
import { generateSecrets, generateTalosconfig } from "../../../talos/talosctl";
import { text } from "../../inputs";
import { type Properties, isProperties, revealAll, secret } from "../../values";

const pairSchema = z.object({ crt: z.string(), key: z.string() });

/** Machine secrets as `talosctl` writes and reads them. */
const secretsSchema = z.object({
  cluster: z.object({ id: z.string(), secret: z.string() }),
  secrets: z.object({ bootstraptoken: z.string(), secretboxencryptionsecret: z.string() }),
  trustdinfo: z.object({ token: z.string() }),
  certs: z.object({
    etcd: pairSchema,
    k8s: pairSchema,
    k8saggregator: pairSchema,
    k8sserviceaccount: z.object({ key: z.string() }),
    os: pairSchema,
  }),
});

const clientSchema = z.object({
  context: z.string(),
  contexts: z.record(z.string(), z.object({ ca: z.string(), crt: z.string(), key: z.string() })),
});

const marked = ({ crt, key }: z.infer<typeof pairSchema>): Properties => ({
  cert: crt,
  key: secret(key),
});

/** New machine secrets, and client credentials for the Talos API. */
export async function newMachineSecrets(talosVersion = ""): Promise<Properties> {
  const text = await generateSecrets(talosVersion);
  const { certs, cluster, secrets, trustdinfo } = secretsSchema.parse(parse(text));
  const { context, contexts } = clientSchema.parse(parse(await generateTalosconfig(text)));
  const { ca = "", crt = "", key = "" } = contexts[context] ?? {};
  return {
    machineSecrets: {
      certs: {
        etcd: marked(certs.etcd),
        k8s: marked(certs.k8s),
        k8sAggregator: marked(certs.k8saggregator),
        k8sServiceaccount: { key: secret(certs.k8sserviceaccount.key) },
        os: marked(certs.os),
      },
      cluster: { id: cluster.id, secret: secret(cluster.secret) },
      secrets: {
        bootstrapToken: secret(secrets.bootstraptoken),
        secretboxEncryptionSecret: secret(secrets.secretboxencryptionsecret),
      },
      trustdinfo: { token: secret(trustdinfo.token) },
    },
    clientConfiguration: { caCertificate: ca, clientCertificate: crt, clientKey: secret(key) },
  };
}

/** One key pair of the machine secrets, such as `k8s`. */
function keyPairOf(machineSecrets: Properties, name: string): KeyPair {
  const pair = valueAt(machineSecrets, "certs", name);
  const { cert, key } = isProperties(pair) ? revealAll(pair) : {};
  return { cert: text(cert) ?? "", key: text(key) ?? "" };
}

/** Machine secrets in the format of `talosctl`. */
export function secretsYaml(machineSecrets: Properties): string {
  const read = (...path: string[]): string => text(valueAt(machineSecrets, ...path)) ?? "";
  const pair = (name: string): z.infer<typeof pairSchema> => {
    const { cert, key } = keyPairOf(machineSecrets, name);
    return { crt: cert, key };
  };
  const secrets: z.infer<typeof secretsSchema> = {
    cluster: { id: read("cluster", "id"), secret: read("cluster", "secret") },
    secrets: {
      bootstraptoken: read("secrets", "bootstrapToken"),
      secretboxencryptionsecret: read("secrets", "secretboxEncryptionSecret"),
    },
    trustdinfo: { token: read("trustdinfo", "token") },
    certs: {
      etcd: pair("etcd"),
      k8s: pair("k8s"),
      k8saggregator: pair("k8sAggregator"),
      k8sserviceaccount: { key: read("certs", "k8sServiceaccount", "key") },
      os: pair("os"),
    },
  };
  return stringify(secrets);
}
