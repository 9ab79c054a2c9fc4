import type { PlannedRelease } from "../../../config/model/plans/plan";
import { placementOf } from "../../../config/model/nodes/placement";
import type { CoreSettings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { metricsServer } from "./images";

/** Monitoring installs it. Without that feature, tenants can, for their autoscalers. */
export const metricsRelease = (
  core: CoreSettings,
  sharedWith: "monitoring" | "tenants",
): PlannedRelease => ({
  chart: metricsServer,
  // The kubelets of Talos sign their own certificates.
  values: { args: ["--kubelet-insecure-tls"], nodeSelector: onSite(placementOf(core).core) },
  sharedWith,
});
