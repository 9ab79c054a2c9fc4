import { readFileSync } from "node:fs";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { until } from "../../grounds/daemons/command";
import { ports } from "../../grounds/daemons/dns/stage";
import { type ApiObject, isReady } from "../../../../lab/kubernetes/apiObject";
import type { Context } from "../../grounds/cilium/deployment";
import { listenersOf, ofKind } from "../../grounds/cilium/example";
import type { CiliumStage } from "../../grounds/cilium/stage";
import { outside, updateKey } from "../../grounds/cilium/world";

const keySecret: ApiObject = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "update-key", namespace: "cert-manager" },
  stringData: { key: updateKey.secret },
};

/** In place of the webhook of PowerDNS, which no package has. The server writes to the database of the name servers. */
const rfc2136 = {
  nameserver: `${outside.address}:${ports.dns}`,
  tsigKeyName: updateKey.name,
  tsigAlgorithm: "HMACSHA256",
  tsigSecretSecretRef: { name: keySecret.metadata.name, key: "key" },
};

/** Applies the rendered issuers, with Pebble as their server. cert-manager then orders for each listener. */
export async function applyIssuers(stage: CiliumStage): Promise<void> {
  const { url, trustFile } = stage.world.pebble;
  const issuers = ofKind(stage.example, "ClusterIssuer").map((issuer) => {
    const acme = objectAt(issuer, "spec", "acme");
    const solvers = objectsAt(acme, "solvers").map((one): JsonObject =>
      "dns01" in one ? { ...one, dns01: { rfc2136 } } : one,
    );
    return {
      ...issuer,
      spec: {
        acme: { ...acme, solvers, server: url, caBundle: readFileSync(trustFile, "base64") },
      },
    };
  });
  await stage.apply([keySecret, ...issuers]);
}

/** Type, name and reason of each challenge. cert-manager deletes those that have passed. */
export const challengesOf = async ({ client }: CiliumStage): Promise<readonly string[]> =>
  (await client.list("acme.cert-manager.io/v1", "Challenge")).map(
    (one) =>
      `${textAt(one, "spec", "type")} ${textAt(one, "spec", "dnsName")}: ${textAt(one, "status", "reason")}`,
  );

export async function certificatesAreIssued(context: Context): Promise<void> {
  const { stage } = context;
  const { length } = listenersOf(stage.example);
  const issued = async (): Promise<number> =>
    (await stage.client.list("cert-manager.io/v1", "Certificate")).filter(isReady).length;
  await until(
    async () => (await issued()) === length && (await challengesOf(stage)).length === 0,
    480,
  );
  context.check(`${length} certificates are ready`, await issued(), length);
  context.check("pending challenges", await challengesOf(stage), []);
}
