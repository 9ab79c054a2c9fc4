import { readFileSync } from "node:fs";
import { type PluginName, pluginNames, plugins } from "../../catalog/plugins";

const sdks: Readonly<Record<PluginName, string>> = {
  hcloud: "@pulumi/hcloud",
  kubernetes: "@pulumi/kubernetes",
  proxmoxve: "@bpg/pulumi-proxmoxve",
  random: "@pulumi/random",
  talos: "@pulumiverse/talos",
};

it.each(pluginNames)("pins the plugin %s that its SDK requires", (name) => {
  const manifest = readFileSync(require.resolve(`${sdks[name]}/package.json`), "utf8");
  const { bridge: _bridge, ...pin } = plugins[name];
  expect(JSON.parse(manifest)).toHaveProperty("pulumi", { resource: true, name, ...pin });
});
