import { type Check, ok, problem } from "../checks/check";
import { nodeKeyName } from "../../../config/problems/workerPaths";
import { allNodes } from "../../../config/model/nodes/allNodes";

/** Checks that each `primaryIpv4` exists, outlives its server, and is protected. The program does not manage these addresses. */
export const addresses: Check = {
  name: "addresses",
  site: "vps",
  run: async (context) => {
    const given = allNodes(context.settings).flatMap((node, index) =>
      node.site === "vps" && node.primaryIpv4 !== undefined
        ? [
            {
              ...node.primaryIpv4,
              name: node.name,
              path: nodeKeyName(context.settings, index, ".primaryIpv4"),
            },
          ]
        : [],
    );
    if (given.length === 0) return [];
    const existing = await context.hetzner.primaryIps();
    return given.map(({ id, address, name, path }) => {
      const found = existing.find((primaryIp) => primaryIp.id === id);
      if (found?.ip !== address) {
        const seen = `the project has no primary IP ${id} with the address ${address}`;
        const fix = `correct ${path} from 'hcloud primary-ip list'. If the address of a deployed node was deleted: docs/runbooks/nodes.md#the-node-is-lost`;
        return problem(name, seen, fix);
      }
      const protect = `hcloud primary-ip enable-protection ${id} delete`;
      if (found.auto_delete) {
        const fix = `hcloud primary-ip update ${id} --auto-delete=false && ${protect}`;
        return problem(name, `Hetzner would delete ${address} with its server`, fix);
      }
      return found.protection.delete
        ? ok(name, `${address} outlives its server`)
        : problem(name, `${address} has no delete protection`, protect);
    });
  },
};
