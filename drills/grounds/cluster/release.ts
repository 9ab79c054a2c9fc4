import path from "node:path";
import { plugins } from "../../../catalog/plugins";
import { bridgeWithPartialTimeouts, talosBridgeSetting } from "../../../simulation/plugins/bridge";
import { changeSetting } from "../../../simulation/settings";
import { checkOutRelease } from "../../harness/releaseSources";
import type { Stage } from "./stage";

/** Runs work with the sources of a release, and with a Talos plugin that can deploy them. */
export async function withRelease<T>(
  { lab }: Stage,
  commit: string,
  work: (sources: string) => Promise<T>,
): Promise<T> {
  const sources = path.join(lab.directory, "release");
  checkOutRelease(lab.root, sources, commit);
  changeSetting(lab.world, talosBridgeSetting, bridgeWithPartialTimeouts);
  const result = await work(sources);
  changeSetting(lab.world, talosBridgeSetting, plugins.talos.bridge);
  return result;
}
