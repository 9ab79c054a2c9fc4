import type { PlannedRelease } from "../../config/model/features/plan";
import { placementOf } from "../../config/model/nodes/placement";
import type { CoreSettings } from "../../config/sections/settings";
import { onSite } from "../../config/base/kubernetes/siteLabel";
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
