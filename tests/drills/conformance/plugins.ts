import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { parseVersion } from "../../../base/versions";
import { hcloudTable } from "../../../simulation/plugins/tables/hcloud";
import { proxmoxveTable } from "../../../simulation/plugins/tables/proxmoxve";
import { talosTable } from "../../../simulation/plugins/tables/talos";
import type { Properties } from "../../../simulation/plugins/values";
import { compare } from "./compare";
import { hetznerStub } from "./hetznerStub";
import { PluginProcess } from "./pluginProcess";
import { compareRecovery } from "./recovery";

/** No server listens there: the comparison does not need Proxmox. */
const closedAddress = "127.0.0.1:1";

const configs = (hetzner: string): Readonly<Record<string, Properties>> => ({
  hcloud: { token: "0".repeat(64), endpoint: hetzner },
  proxmoxve: {
    endpoint: `https://${closedAddress}`,
    apiToken: "root@pam!none=00000000-0000-0000-0000-000000000000",
  },
});

/** The newest installed plugin of a provider. */
function installedPlugin(provider: string): string | undefined {
  const home = process.env["PULUMI_HOME"] ?? path.join(homedir(), ".pulumi");
  const plugins = path.join(home, "plugins");
  const [newest] = (existsSync(plugins) ? readdirSync(plugins) : [])
    .filter((name) => name.startsWith(`resource-${provider}-v`) && !/\.(lock|partial)$/.test(name))
    .toSorted((a, b) => parseVersion(b).compare(parseVersion(a)));
  return newest && path.join(plugins, newest, `pulumi-resource-${provider}`);
}

/** Compares the official plugins with the tables of the simulated ones. Returns the exit code. */
export async function checkPlugins(): Promise<number> {
  let code = 0;
  for (const { provider, version, resources } of [hcloudTable, proxmoxveTable, talosTable]) {
    const file = installedPlugin(provider);
    if (file === undefined) {
      process.stdout.write(`${provider}: the official plugin is missing. Fix: ./hybrid tools\n`);
      code ||= 2;
      continue;
    }
    let count = 0;
    for (const [type, facts] of Object.entries(resources)) {
      // Some requests crash a plugin, so each type gets its own process.
      const plugin = await PluginProcess.start(file);
      const hetzner = await hetznerStub();
      try {
        await plugin.configure(configs(hetzner.endpoint)[provider] ?? {});
        const lines = [
          ...(await compare(plugin, type, facts)),
          ...(await compareRecovery(plugin, type)),
        ];
        for (const line of lines) {
          process.stdout.write(`${line}\n`);
          count += 1;
        }
      } finally {
        plugin.stop();
        hetzner.close();
      }
    }
    process.stdout.write(
      `${provider}: ${count} differences of ${file} from the table of ${version}\n`,
    );
    if (count > 0) code = 1;
  }
  return code;
}
