import { createHash } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import type { RecordSet, ZonePlan } from "../../config/model/dns/plan";

/** API version of powerdns-operator. */
export const zoneApiVersion = "dns.cav.enablers.ob/v1alpha2";

/** Spec of a `ClusterZone`. The name of the object is the name of the zone. */
export interface ClusterZoneSpec {
  readonly kind: "Native";
  readonly nameservers: readonly string[];
  readonly soa_edit_api: "DEFAULT";
}

/** Spec of a `ClusterRRset`. */
export interface ClusterRRsetSpec {
  readonly name: string;
  readonly type: string;
  readonly ttl: number;
  readonly records: readonly pulumi.Input<string>[];
  readonly zoneRef: { readonly name: string; readonly kind: "ClusterZone" };
}

/** `Native` means that the database replicates the zone: no notifications and no zone transfers. */
export function clusterZoneSpec({ nameServers }: ZonePlan): ClusterZoneSpec {
  return { kind: "Native", nameservers: nameServers, soa_edit_api: "DEFAULT" };
}

/** TTL of the address records of name servers. */
export const glueTtlSeconds = 3_600;

/** Part of the record name that the object name repeats. Object names are limited to 253 characters. */
const maxReadableLength = 180;

/**
 * Object name of a record set. Record names may contain characters that object names may not, so a digest
 * makes the name unique.
 */
export function recordObjectName(name: string, type: string): string {
  const digest = createHash("sha256").update(`${name} ${type}`).digest("hex").slice(0, 10);
  const readable = name
    .replace(/\.$/, "")
    .replaceAll("*", "wildcard")
    .replaceAll(/[^a-z0-9.-]/g, "-")
    .slice(0, maxReadableLength)
    .split(".")
    .map((label) => label.replaceAll(/^-+|-+$/g, ""))
    .filter((label) => label !== "")
    .join(".");
  return [readable, type.toLowerCase(), digest].filter((part) => part !== "").join("-");
}

/** Part of the Pulumi resource name of a record set. */
export const recordResourceName = (name: string, type: string): string => `${name}${type}`;

export function recordSetSpec(
  zone: string,
  {
    name,
    type,
    ttlSeconds,
    values,
  }: Pick<RecordSet, "name" | "type" | "ttlSeconds"> & {
    readonly values: readonly pulumi.Input<string>[];
  },
): ClusterRRsetSpec {
  return {
    name,
    type,
    ttl: ttlSeconds,
    records: values,
    zoneRef: { name: zone, kind: "ClusterZone" },
  };
}
