import { setting } from "../../settings";
import type { Store } from "../../store";
import type { ProviderModel } from "../model";

/** Creates a provider on a world. */
export type Providers = Readonly<Record<string, (world: Store) => Promise<ProviderModel>>>;

/** Setting of a world that only gives a preview a state to compare with. */
export const comparisonSetting = "comparison";

const isComparison = (world: Store): boolean => setting(world, comparisonSetting, false);

/** In such a world, a type without a model is stored as it was sent. */
export const withAllTypes = (world: Store, provider: ProviderModel): ProviderModel =>
  isComparison(world)
    ? { ...provider, resource: (type) => provider.resource(type) ?? {} }
    : provider;

/** The simulated providers. Each plugin process loads only its own. */
export const providers = {
  hcloud: async (world) => (await import("./hcloud")).hcloud(world),
  kubernetes: async () => (await import("./kubernetes")).kubernetes(),
  proxmoxve: async (world) => (await import("./proxmoxve")).proxmoxve(world),
  random: async () => (await import("./random")).random,
  talos: async (world) =>
    isComparison(world)
      ? (await import("./talos/withoutMachines")).talosWithoutMachines
      : (await import("./talos")).talos(world),
} as const satisfies Providers;
