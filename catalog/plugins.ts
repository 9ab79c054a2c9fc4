export interface PluginPin {
  /** The engine requires exactly the version that the provider's SDK states. A test compares them. */
  readonly version: string;
  /** Where the engine downloads a plugin that Pulumi does not publish itself. */
  readonly server?: string;
  /** Version of pulumi-terraform-bridge in `provider/go.mod` of that release, or the lowest that it can have. */
  readonly bridge?: string;
}

export type PluginName = "hcloud" | "kubernetes" | "proxmoxve" | "random" | "talos";

/** The provider plugins. */
export const plugins: Readonly<Record<PluginName, PluginPin>> = {
  hcloud: { version: "1.41.0", bridge: "3.135.0" },
  kubernetes: { version: "4.34.2" },
  proxmoxve: {
    version: "8.6.0",
    server: "github://api.github.com/muhlba91/pulumi-proxmoxve",
    bridge: "3.135.0",
  },
  random: { version: "4.21.2", bridge: "3.137.0" },
  talos: { version: "0.8.1", server: "github://api.github.com/pulumiverse", bridge: "3.129.0" },
};

export const pluginNames = Object.keys(plugins) as readonly PluginName[];

export const isPluginName = (name: string): name is PluginName => Object.hasOwn(plugins, name);
