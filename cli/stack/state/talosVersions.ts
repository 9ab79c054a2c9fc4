import { defaultTalosFor, newestTalos, previousTalos } from "../../../config/base/versions";
import { textOrEmpty, valueAt } from "../../../config/base/values";
import { deployedVersions } from "../../../config/deployed/state/versions";
import { readParsedStack, readStackFile } from "../../../config/file/stackFile";
import { UnavailableError } from "../../base/unavailableError";
import type { StackContext } from "../context";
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
    const { sections } = readParsedStack(directory, stack);
    return {
      talosVersion: textOrEmpty(valueAt(sections, "cluster", "talosVersion")),
      kubernetesVersion: textOrEmpty(valueAt(sections, "cluster", "kubernetesVersion")),
      mayHaveState: mayBeDeployed(readStackFile(directory, stack)),
    };
  } catch {
    return undefined;
  }
}

/** Empty before the first deployment, and if the state cannot be read. */
async function deployedTalos({ pulumi }: Context): Promise<string> {
  try {
    return deployedVersions((await pulumi.state()).deployment.resources)?.talosVersion ?? "";
  } catch (error) {
    if (error instanceof UnavailableError) return "";
    throw error;
  }
}

/**
 * The Talos that a stack plans, then the deployed one if that is known. Unlike `plannedSettings`, this also takes a
 * stack file with problems.
 */
export async function talosVersionsOf(context: Context): Promise<readonly [string, ...string[]]> {
  // Its simulated nodes get the tools that can be built from source.
  if (context.stack === labStack) return [previousTalos];
  const written = writtenVersions(context);
  if (written === undefined) return [newestTalos];
  const deployed = written.mayHaveState ? await deployedTalos(context) : "";
  const planned = written.talosVersion || deployed || defaultTalosFor(written.kubernetesVersion);
  return deployed === "" ? [planned] : [planned, deployed];
}
