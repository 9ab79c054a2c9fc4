import { defaultTalosFor, newestTalos, previousTalos } from "../../../catalog/talosVersions";
import { textOrEmpty, valueAt } from "../../../base/values";
import { deployedVersions } from "../../../config/deployed/state/versions";
import { UnavailableError } from "../../base/unavailableError";
import type { StackContext } from "../context";
import { readStack } from "../readStack";
import { labStack, mayBeDeployed } from "../selectStack";

type Context = Pick<StackContext, "directory" | "stack" | "pulumi">;

interface Written {
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly mayHaveState: boolean;
}

/** Undefined for a missing or broken stack file, which the command itself reports. */
function writtenVersions({ directory, stack }: Context): Written | undefined {
  try {
    const { sections, text } = readStack(directory, stack);
    return {
      talosVersion: textOrEmpty(valueAt(sections, "cluster", "talosVersion")),
      kubernetesVersion: textOrEmpty(valueAt(sections, "cluster", "kubernetesVersion")),
      mayHaveState: mayBeDeployed(text),
    };
  } catch {
    return undefined;
  }
}

/** Empty before the first deployment. Undefined if the state cannot be read. */
async function deployedTalos({ pulumi }: Context): Promise<string | undefined> {
  try {
    return deployedVersions((await pulumi.state()).deployment.resources)?.talosVersion ?? "";
  } catch (error) {
    if (error instanceof UnavailableError) return undefined;
    throw error;
  }
}

/**
 * The Talos that a stack plans, then the deployed one if that is known. Unlike `plannedSettings`, this also takes a
 * stack file with problems.
 *
 * @param warn gets a line if neither the stack file nor a readable state has the release
 */
export async function talosVersionsOf(
  context: Context,
  warn?: (line: string) => void,
): Promise<readonly [string, ...string[]]> {
  // Its simulated nodes get the tools that can be built from source.
  if (context.stack === labStack) return [previousTalos];
  const written = writtenVersions(context);
  if (written === undefined) return [newestTalos];
  const deployed = written.mayHaveState ? await deployedTalos(context) : "";
  const known = [written.talosVersion, deployed].find(Boolean);
  const planned = known ?? defaultTalosFor(written.kubernetesVersion);
  if (deployed === undefined && written.talosVersion === "") {
    warn?.(
      `hybrid:cluster.talosVersion: is not set, and the state cannot be read, so this assumes ${planned}. ` +
        "Fix: if the cluster is deployed, log in to its state backend, or set the release that it runs",
    );
  }
  return deployed ? [planned, deployed] : [planned];
}
