import { ControlPlane } from "../../../../lab/controlPlane/controlPlane";
import { newSecrets } from "./newSecrets";
import type { Flags } from "../../../../lab/controlPlane/programs";
import { timings } from "../../../../lab/controlPlane/timing";

/** Starts a control plane without nodes, and waits until it is ready. */
export async function startAlone(
  directory: string,
  apiServerFlags: Flags = {},
  admissionPlugins?: readonly object[],
): Promise<ControlPlane> {
  const controlPlane = await ControlPlane.start(
    {
      machineSecrets: await newSecrets(),
      serviceCidr: "10.96.0.0/12",
      podCidr: "10.244.0.0/16",
      etcdHasQuorum: true,
      admissionPlugins,
      bootstrapId: "drill",
    },
    { directory, timing: timings.fast, onExit: () => undefined, apiServerFlags },
  );
  await controlPlane.becomeReady();
  return controlPlane;
}
