import { isDeepStrictEqual } from "node:util";
import { ofRun } from "../../../base/pulumi/run";
import { RunError } from "../../../base/pulumi/runError";
import type { Settings } from "../../../config/sections/settings";

/** The sections by which a run knows a cluster. */
type Known = Partial<Pick<Settings, "cluster" | "gateway" | "nodes">>;

const clusters = ofRun((): Known[] => []);

export const clusterCount = (): number => clusters().length;

/** By value, because owners copy the settings, or pass only some of their sections. */
function clusterOf({ cluster, gateway, nodes }: Known): Known {
  const all = clusters();
  const own = { ...(cluster && { cluster }), ...(gateway && { gateway }), ...(nodes && { nodes }) };
  const matches = all.filter((known) =>
    cluster === undefined
      ? all.length === 1 || isDeepStrictEqual(known, { ...known, ...own })
      : (known.cluster ?? cluster).name === cluster.name,
  );
  if (cluster === undefined && all.length > 1 && matches.length !== 1) {
    throw new RunError(
      `settings.cluster: is missing, expected it in a program with ${all.length} clusters. Fix: pass the whole 'settings' of the HybridCluster`,
    );
  }
  const [found] = matches;
  if (found !== undefined) return Object.assign(found, { ...own, ...found });
  all.push(own);
  return own;
}

/** A value that each cluster of a run creates once. */
export function ofCluster<Value extends object>(create: () => Value): (settings: Known) => Value {
  const values = new WeakMap<Known, Value>();
  return (settings) => {
    const cluster = clusterOf(settings);
    const value = values.get(cluster) ?? create();
    values.set(cluster, value);
    return value;
  };
}
