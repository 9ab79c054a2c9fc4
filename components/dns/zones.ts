import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { dnsNamespace } from "./names";
import { operatorObject } from "../platform/operatorObject";
import {
  clusterZoneSpec,
  glueTtlSeconds,
  recordObjectName,
  recordResourceName,
  recordSetSpec,
  zoneApiVersion,
} from "./zoneObjects";
import { signingJobName, signingJobSpec } from "./zoneSigning";
import type { ZonePlan } from "../../config/planning/zones/plan";
import type { ClusterPlacement } from "../../config/planning/placement";

export interface ZonesArgs {
  readonly plans: readonly ZonePlan[];
  /** Returns the public address of a node. */
  readonly addressOf: (node: string) => pulumi.Input<string>;
  readonly powerDnsVersion: string;
  readonly placement?: ClusterPlacement;
  /** powerdns-operator and the PowerDNS API. */
  readonly dependsOn: readonly pulumi.Resource[];
}

/** Creates the zones with their static records, and a signing job for each zone with DNSSEC. */
export function createZones(
  name: string,
  { plans, addressOf, powerDnsVersion, dependsOn, placement }: ZonesArgs,
  parent: pulumi.Resource,
): readonly pulumi.Resource[] {
  return plans.flatMap((plan) => {
    const zone = operatorObject(
      `${name}-${plan.name}`,
      {
        apiVersion: zoneApiVersion,
        kind: "ClusterZone",
        name: plan.name,
        spec: clusterZoneSpec(plan),
        awaited: "condition=Available",
      },
      // Deleting the object deletes the zone with all its records, including those of ExternalDNS.
      { parent, dependsOn: [...dependsOn], protect: true, retainOnDelete: true },
    );
    const glue = plan.glue.map(({ name: host, node }) => ({
      name: host,
      type: "A" as const,
      ttlSeconds: glueTtlSeconds,
      values: [addressOf(node)],
    }));
    const records = [...glue, ...plan.recordSets].map((recordSet) =>
      operatorObject(
        `${name}-${recordResourceName(recordSet.name, recordSet.type)}`,
        {
          apiVersion: zoneApiVersion,
          kind: "ClusterRRset",
          name: recordObjectName(recordSet.name, recordSet.type),
          spec: recordSetSpec(plan.name, recordSet),
          // powerdns-operator 0.6.0 removes the conditions of a record once it has synchronized it.
          awaited: "jsonpath={.status.syncStatus}=Succeeded",
        },
        { parent, dependsOn: [...dependsOn, zone] },
      ),
    );
    if (!plan.dnssec) return [zone, ...records];
    const signing = new k8s.batch.v1.Job(
      `${name}-${plan.name}-signing`,
      {
        metadata: { name: signingJobName(plan.name), namespace: dnsNamespace },
        spec: signingJobSpec(plan.name, powerDnsVersion, placement),
      },
      { parent, dependsOn: [...dependsOn, zone] },
    );
    return [zone, ...records, signing];
  });
}
