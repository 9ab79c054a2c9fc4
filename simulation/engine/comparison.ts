import { pluginNames } from "../../catalog/plugins";
import { publicCidrSetting } from "../hetzner/addresses";
import { comparisonSetting } from "../plugins/providers";
import { changeSetting } from "../settings";
import type { Store } from "../store";

/* The simulation of a preview with `--base`: one run deploys the base, and a second one previews the change. */

/** The policy pack takes it for public, and the internet does not route it (RFC 2544). */
export const simulatedPublicCidr = "198.18.0.0/24";

export function setUpComparison(world: Store): void {
  changeSetting(world, comparisonSetting, true);
  changeSetting(world, publicCidrSetting, simulatedPublicCidr);
}

const preloads = {
  standIns: require.resolve("./standIns.js"),
  isolation: require.resolve("./isolation.js"),
};

/** An offline environment in which the program needs no other plugin. With `isolation`, it also has no effect. */
export const withPreload = (
  env: NodeJS.ProcessEnv,
  name: keyof typeof preloads,
): NodeJS.ProcessEnv => ({
  ...env,
  NODE_OPTIONS: `${env["NODE_OPTIONS"] ?? ""} --require ${JSON.stringify(preloads[name])}`,
  HYBRID_SIMULATED_PACKAGES: pluginNames.join(","),
});
