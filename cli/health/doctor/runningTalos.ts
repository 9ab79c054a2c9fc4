import { deployedVersions } from "../../../config/deployedVersions";
import type { CheckContext } from "../../stack/checkContext";
import { UnavailableError } from "../../base/unavailableError";

/** The Talos of the deployed cluster; that of the stack file if the state has none, or cannot be read. */
export async function runningTalos({ pulumi, settings }: CheckContext): Promise<string> {
  const state = await pulumi.state().catch((error: unknown) => {
    if (!(error instanceof UnavailableError)) throw error;
  });
  const deployed = deployedVersions(state?.deployment.resources);
  return (deployed ?? settings.cluster).talosVersion;
}
