import type { PlannedRelease } from "../../config/features/plan";
import { placementOf } from "../../config/planning/placement";
import type { CoreSettings } from "../../config/schema";
import { onSite } from "../../config/siteLabel";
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
