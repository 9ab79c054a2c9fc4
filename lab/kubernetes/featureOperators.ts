import { features } from "../../platform/features";
import type { Controller } from "./controllers";
import { featureExtras } from "./models/features";
import { isInstalled } from "./release";

/** For each chart of a feature, the controllers of its `lab.ts`. They run while its release is installed. */
export const featureOperators = (): readonly Controller[] =>
  Object.entries(features).flatMap(([key, { charts }]) =>
    charts.map(({ name, release, namespace }) => ({
      name: `${name} (simulated)`,
      reconcile: async (client) => {
        if (!(await isInstalled(client, { name: release, namespace }))) return;
        for (const { reconcile } of featureExtras(key, name).controllers ?? []) {
          await reconcile(client);
        }
      },
    })),
  );
