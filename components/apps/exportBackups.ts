import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { savedExportsOf } from "../../config/model/apps/shares";
import type { Settings } from "../../config/sections/settings";
import { sharesNamespace } from "../../config/sections/sharedStorage";
import { sharedClaim } from "./sharedVolume";

/** Creates a claim for each export with `backup`. No application owns it, so its backups outlast them all. */
export function backUpExports(
  name: string,
  settings: Settings,
  opts: pulumi.ComponentResourceOptions,
): void {
  const saved = settings.backup ? savedExportsOf(settings) : [];
  if (saved.length === 0) return;
  const parent = new pulumi.ComponentResource("hybrid:backup:Exports", name, {}, opts);
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  const namespace = new k8s.core.v1.Namespace(
    name,
    { metadata: { name: sharesNamespace, labels } },
    { parent, retainOnDelete: true },
  );
  for (const storage of saved)
    sharedClaim(name, sharesNamespace, storage, { parent, dependsOn: [namespace] }, true);
}
