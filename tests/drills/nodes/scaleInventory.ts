import { parse, stringify } from "yaml";

/** Maximum size of a placement group. The config check rejects an eleventh VPS. */
const vpsLimit = 10;

/**
 * A stack file with more workers: half of them VPS, up to the limit, and the others at home.
 *
 * @param stackFile of the stack `lab`
 */
export function largeStackFile(stackFile: string, nodeCount: number): string {
  const stack = parse(stackFile) as { readonly config: Readonly<Record<string, unknown>> };
  const own = stack.config["hybrid:nodes"] as readonly { readonly site: string }[];
  const added = Math.max(nodeCount - own.length, 0);
  const vpsCount = own.filter(({ site }) => site === "vps").length;
  const addedVps = Math.min(vpsLimit - vpsCount, Math.floor(added / 2));
  const vps = Array.from({ length: addedVps }, (_, index) => ({
    name: `scale-vps-${index}`,
    site: "vps",
    role: "worker",
    serverType: "cpx31",
  }));
  const home = Array.from({ length: added - addedVps }, (_, index) => ({
    name: `scale-pve-${index}`,
    site: "home",
    role: "worker",
    address: `127.20.1.${20 + index}`,
    vmId: 3_000 + index,
    cores: 2,
    memoryMiB: 2_048,
    systemDiskGiB: 20,
  }));
  return stringify({
    ...stack,
    config: { ...stack.config, "hybrid:nodes": [...own, ...vps, ...home] },
  });
}
