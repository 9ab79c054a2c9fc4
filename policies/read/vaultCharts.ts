import type { ResourceValidationArgs } from "@pulumi/policy";
import { type Release, releaseOf } from "./releases";
import { isRecord, valueAt } from "../../base/values";

/** The release of OpenBao or Vault; undefined for any other resource. */
export function vaultRelease(resource: ResourceValidationArgs): Release | undefined {
  const release = releaseOf(resource);
  return release?.chartName === "openbao" || release?.chartName === "vault" ? release : undefined;
}

/** Configuration of the server in the selected mode. */
export function serverConfiguration(release: Release): unknown {
  if (release.value("server.ha.enabled") !== true) return release.value("server.standalone.config");
  const isRaft = release.value("server.ha.raft.enabled") === true;
  return release.value(isRaft ? "server.ha.raft.config" : "server.ha.config");
}

/** Names of the storage backends in a server configuration. */
export function storagesIn(configuration: unknown): readonly string[] {
  if (isRecord(configuration)) return Object.keys(valueAt(configuration, "storage") ?? {});
  const text = typeof configuration === "string" ? configuration : "";
  const bare = text.replace(/^\s*(?:#|\/\/).*$/gm, "");
  const stanzas = [...bare.matchAll(/\bstorage\s+"(\w+)"/g)].map((match) => match[1] ?? "");
  return [...new Set(stanzas)];
}
