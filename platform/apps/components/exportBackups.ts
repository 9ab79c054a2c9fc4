import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { objectAt, textAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { deployedResources } from "../../../base/pulumi/stackState";
import { firstUploadText } from "../../backups/model/firstUpload";
import { savedClaimName, savedNameIn } from "../../../config/model/storage/sharedVolume";
import { warn } from "../../../config/problems/wording";
import { savedExportsOf } from "../../backups/model/shareBackups";
import type { Settings } from "../../../config/sections/settings";
import { type AnyShare, sharesNamespace } from "../../../config/sections/sharedStorage";
import { allDeclared } from "../../../components/shared/routing/declarations";
import { withAppsInCode } from "./appsInCode";
import { sharedClaim } from "./sharedVolume";

/** A share that a stack has already can be full. Plain Pulumi prints no plan of backups. */
async function announceUploads(saved: readonly AnyShare[], settings: Settings): Promise<void> {
  const claims = Object.values(await deployedResources())
    .filter((resource) => textAt(resource, "type") === resourceType.claim)
    .map((resource) => objectAt(resource, "outputs", "metadata"));
  for (const share of saved) {
    const namespaces = claims
      .filter((claim) => savedNameIn(textAt(claim, "name")) === savedClaimName(share))
      .map((claim) => textAt(claim, "namespace"));
    if (namespaces.length > 0 && !namespaces.includes(sharesNamespace))
      await warn(firstUploadText(share, settings));
  }
}

/** Creates a claim for each share with a backup. No application owns it, so its backups outlast them all. */
export function backUpExports(
  name: string,
  settings: Settings,
  opts: pulumi.ComponentResourceOptions,
): void {
  if (settings.backup === undefined) return;
  const create = (): void => {
    // Applications in TypeScript also decide what a backup leaves out.
    const saved = savedExportsOf(withAppsInCode(settings));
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
    void announceUploads(saved, settings);
  };
  // `guardApps` reports a failure of the owner's code.
  void allDeclared(settings).then(create, () => undefined);
}
