import { readFileSync } from "node:fs";
import path from "node:path";
import { defaultVersions } from "../../../../catalog/images";
import { plugins } from "../../../../catalog/plugins";
import {
  bridgeWithPartialTimeouts,
  talosBridgeSetting,
} from "../../../../simulation/plugins/bridge";
import {
  schematic,
  snapshotLabels,
} from "../../../../components/talosNode/machineConfig/schematic";
import { guestAgent } from "../../../../config/model/nodes/talosExtensions";
import { isOlder } from "../../../../base/versions";
import { addSnapshot } from "../../../../simulation/hetzner/catalogue";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { changeSetting } from "../../../../simulation/settings";
import { stack } from "../../harness/owner";
import { checkOutRelease, releaseCommits } from "../../harness/releaseSources";
import type { Stage } from "./stage";

/** The manual's command for a deployment with plain Pulumi, without its question. */
export const plainUp = `pulumi up --stack ${stack} --policy-pack policies --yes --non-interactive`;

/** Runs work with the sources of a release, and with a Talos plugin that can deploy them. */
export async function withRelease<T>(
  { lab }: Stage,
  commit: string,
  work: (sources: string) => Promise<T>,
): Promise<T> {
  const sources = path.join(lab.directory, "release");
  checkOutRelease(lab.root, sources, commit);
  const schema = readFileSync(path.join(sources, "config", "stack.schema.json"), "utf8");
  // The default of the release, for a stack file that names no version.
  const [, version = ""] = /"talosVersion": {[^}]*?"default": "(.+?)"/.exec(schema) ?? [];
  if (version !== defaultVersions.talos)
    addSnapshot(new HetznerCloud(lab.world), snapshotLabels(version, schematic([guestAgent]).id));
  const failsWithPin = Object.entries(releaseCommits).some(
    ([release, own]) => own === commit && isOlder(release, "0.6.0"),
  );
  if (failsWithPin) changeSetting(lab.world, talosBridgeSetting, bridgeWithPartialTimeouts);
  const result = await work(sources);
  changeSetting(lab.world, talosBridgeSetting, plugins.talos.bridge);
  return result;
}
