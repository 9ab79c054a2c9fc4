import { z } from "zod";
import { charts } from "../../../../catalog";
import { vpsWorkload } from "../../../../catalog/chart";
import type { Features } from "../../../../platform/plans/feature";
import { featureWith } from "../../plannedFeatures";

const agent = vpsWorkload("agent", "", { hostNetwork: true, isLimitedByDefault: true });

/** Made-up features with files of fixed names. Those of `idle` fail when they are loaded. */
export const features: Features = {
  probe: featureWith(
    {},
    {
      schema: z.strictObject({ forbidden: z.string().default("nothing") }),
      charts: [{ ...charts.reloader, name: "probe", namespace: "probe", workloads: [agent] }],
      appKeys: { probed: z.boolean().optional() },
      privileges: {
        namespaces: ["probe"],
        hostNetwork: ["probe/agent"],
        hostPorts: ["probe/ports"],
        privileged: ["probe/disks"],
      },
    },
  ),
  idle: featureWith({}, { privileges: { namespaces: ["idle"] } }),
};
