import { valueAtPath } from "../../base/values";
import type { HeldVersions } from "../../config/deployed/state/upgradeRun";
import { parsePath } from "../../config/problems/problem";
import { keyName, warn } from "../../config/problems/wording";
import type { Settings } from "../../config/sections/settings";
import { type ClusterSettings, isValidated } from "../../config/settingsInCode";
import { declarationsOf } from "../shared/routing/declarations";
import { compositionOf } from "../shared/run/composition";

/** The sections that HybridCluster leaves to another component. */
const componentsBySection = [
  ["dns.zones[0]", "GaleraDns"],
  ["dns.provider", "ProviderDns"],
  ["inference.hostname", "GpuInference"],
  ["vault", "Vault"],
  ["apps[0]", "App"],
  ["appBackups", "App"],
  ["sharedStorage", "App"],
  ["shares", "App"],
  ["smtp", "App"],
  ["cluster.etcd.snapshots", "EtcdSnapshots"],
  ["backup", "EtcdSnapshots"],
] as const;

async function warnOfUnreadSections(written: object, settings: Settings): Promise<void> {
  // The wait lets the program create its other components.
  const created = new Set(compositionOf(await Promise.resolve(settings)).components.values());
  const { namespaces, accepted } = declarationsOf(settings);
  // A program that calls `guardApps` serves these sections also without an application.
  if (namespaces.size > 0 || accepted !== undefined) created.add("App");
  for (const [section, component] of componentsBySection) {
    const isWritten = valueAtPath(written, parsePath(section)) !== undefined;
    if (!isWritten || created.has(component)) continue;
    await warn(
      `${keyName(section.replace("[0]", ""))}: has no full effect, because the program creates no ${component}. Fix: create it (docs/pulumi/components.md#arguments)`,
    );
  }
}

export function warnOfArguments(
  given: ClusterSettings | Settings,
  settings: Settings,
  upgrade: HeldVersions | undefined,
): void {
  const isInCode = !isValidated(given);
  // Validated settings have these sections, whether the owner wrote them or not.
  const written = isInCode ? given : { ...settings, vault: undefined, appBackups: undefined };
  void warnOfUnreadSections(written, settings);
  if (isInCode && upgrade !== undefined) {
    void warn("upgrade: is set, so workers change all at once. Fix: remove it after the upgrade");
  }
}
