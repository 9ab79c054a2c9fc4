import { eachObject, type KubernetesObject } from "../../read/kubernetesObjects";
import { programRule } from "../../engine/rule";
import { checkEach } from "../../engine/unknown";
import { elementReaders, valueAt } from "../../../base/values";

/** Whether an object is an ACME issuer without a DNS-01 solver. */
function provesOverHttpOnly({ kind, group, object }: KubernetesObject): boolean {
  if (group !== "cert-manager.io" || !/^(?:Cluster)?Issuer$/.test(kind)) return false;
  const acme = valueAt(object, "spec", "acme");
  if (acme === undefined) return false;
  return !elementReaders(valueAt(acme, "solvers")).some(
    (read) => valueAt(read(), "dns01") !== undefined,
  );
}

/** Wildcard certificates need DNS-01. */
export const zonesAreProvedByDns = programRule(
  {
    name: "zones-are-proved-by-dns",
    description: "If the cluster serves DNS zones, its ACME issuers use DNS-01.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps: "add a `dns01` solver to the issuer.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    const zones: string[] = [];
    const issuers: { readonly subject: string; readonly urn: string }[] = [];
    checkEach(inputs, (resource) => {
      eachObject(resource, (manifest) => {
        if (manifest.kind === "ClusterZone" || manifest.kind === "Zone") zones.push(manifest.name);
        if (provesOverHttpOnly(manifest))
          issuers.push({ subject: manifest.subject, urn: resource.urn });
      });
    });
    if (zones.length === 0) return;
    for (const { subject, urn } of issuers) {
      report({ subject, actual: "has no DNS-01 solver", expected: "solvers[].dns01", urn });
    }
  },
);
