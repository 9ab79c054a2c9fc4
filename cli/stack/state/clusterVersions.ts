import {
  type ClusterVersions,
  deployedVersions,
  versionKeys,
} from "../../../config/deployed/state/versions";
import { valueAt } from "../../../base/values";
import { UnavailableError } from "../../base/unavailableError";
import type { StackContext } from "../context";
import { readStack } from "../readStack";

type Place = Pick<StackContext, "directory" | "stack" | "settings">;

/** The versions of Talos and Kubernetes that the stack file names, without the defaults. */
export function namedVersions({ directory, stack, settings }: Place): Partial<ClusterVersions> {
  const { sections } = readStack(directory, stack);
  const named = versionKeys.filter((key) => valueAt(sections, "cluster", key));
  return Object.fromEntries(named.map((key) => [key, settings.cluster[key]]));
}

/** The deployed versions; those of the settings if the state has none, or cannot be read. */
export async function runningVersionsOf({
  state,
  settings,
}: Pick<StackContext, "state" | "settings">): Promise<ClusterVersions> {
  const overview = await state.overview().catch((error: unknown) => {
    if (!(error instanceof UnavailableError)) throw error;
  });
  const { talosVersion, kubernetesVersion } = settings.cluster;
  return deployedVersions(overview?.deployment.resources) ?? { talosVersion, kubernetesVersion };
}

/** The settings as the program plans them: a version that the stack file does not name is the deployed one. */
export async function plannedSettings(
  context: Place & Pick<StackContext, "state">,
): Promise<StackContext["settings"]> {
  const { settings } = context;
  const versions = { ...(await runningVersionsOf(context)), ...namedVersions(context) };
  return { ...settings, cluster: { ...settings.cluster, ...versions } };
}
