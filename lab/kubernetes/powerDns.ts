import { numberAt, objectsAt, textAt, valueAt } from "../../base/json";
import type { ApiClient } from "./apiClient";
import { annotationOf, type ApiObject, referenceTo, uidOf } from "./apiObject";
import type { Controller } from "./controllers";
import { ownConditions, writeStatus } from "./statusConditions";

/* powerdns-operator 0.6.0, as the drill `zone-edits` shows it. The lab has no PowerDNS. */

const apiVersion = "dns.cav.enablers.ob/v1alpha2";

const statusOf = (object: ApiObject): string => textAt(object, "status", "syncStatus");
const specOf = (object: ApiObject, ...path: string[]): string => textAt(object, "spec", ...path);
const observed = (object: ApiObject) => ({
  observedGeneration: numberAt(object, "metadata", "generation"),
});
const isChanged = (object: ApiObject): boolean =>
  valueAt(object, "status", "observedGeneration") !== observed(object).observedGeneration;
/** Only a new spec or a reset of the status ends a failure. */
const staysFailed = (object: ApiObject): boolean =>
  statusOf(object) === "Failed" && !isChanged(object);

const conflicts = (record: ApiObject, other: ApiObject): boolean =>
  statusOf(other) === "Succeeded" &&
  specOf(other, "name") === specOf(record, "name") &&
  [record, other].filter((rrset) => specOf(rrset, "type") === "CNAME").length === 1;

async function reconcile(client: ApiClient): Promise<void> {
  // A drill that runs the operator installs its definitions.
  const definitions = await client.list("apiextensions.k8s.io/v1", "CustomResourceDefinition");
  const own = definitions.find(
    (definition) => specOf(definition, "names", "kind") === "ClusterRRset",
  );
  if (own === undefined || annotationOf(own, "controller-gen.kubebuilder.io/version") !== "")
    return;
  const zones = await client.list(apiVersion, "ClusterZone");
  for (const zone of zones.filter((object) => !staysFailed(object))) {
    const available = { type: "Available", isTrue: true, reason: "ZoneSynced", message: "" };
    const conditions = ownConditions(zone, [available]);
    await writeStatus(client, zone, { ...observed(zone), syncStatus: "Succeeded", conditions });
  }
  const records = await client.list(apiVersion, "ClusterRRset");
  for (const record of records.filter((object) => !staysFailed(object))) {
    const name = specOf(record, "zoneRef", "name");
    const zone = zones.find(({ metadata }) => metadata.name === name);
    const [owner] = objectsAt(record, "metadata", "ownerReferences");
    // It reports nothing for a record that has moved to another zone.
    if (zone && owner && owner["name"] !== name) continue;
    if (zone && !owner) {
      const reference = { apiVersion, kind: zone.kind, name, uid: uidOf(zone), controller: true };
      await client.patch(referenceTo(record), { metadata: { ownerReferences: [reference] } });
    }
    // After a reset of the status, the program's Job has removed the other record.
    const isRefused = isChanged(record) && records.some((other) => conflicts(record, other));
    const result = isRefused || (zone && staysFailed(zone)) ? "Failed" : "Succeeded";
    // A record has no conditions, and so no reason for a failure.
    await writeStatus(client, record, {
      ...observed(record),
      syncStatus: zone ? result : "Pending",
    });
  }
}

export const powerDnsOperator: Controller = { name: "powerdns-operator (simulated)", reconcile };
