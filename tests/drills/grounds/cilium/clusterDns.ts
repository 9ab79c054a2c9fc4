import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { talosCoreDns } from "../../../../lab/kubernetes/talosCoreDns";
import { clusterDns } from "../realNode/clusterDns";
import { objectAt } from "../../../../base/json";
import { root } from "../../../../base/root";

export const coreDnsProgram = `${root}/.tools/coredns/bin/coredns`;

/** CoreDNS on each node. As with Talos, a query can go to any of its pods. */
export const coreDnsObjects: readonly ApiObject[] = clusterDns([]).map((one) => {
  if (one.kind === "ConfigMap") return talosCoreDns;
  return one.kind === "Service"
    ? { ...one, spec: { ...objectAt(one, "spec"), internalTrafficPolicy: "Cluster" } }
    : one;
});
