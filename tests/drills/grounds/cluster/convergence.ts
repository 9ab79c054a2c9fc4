import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import type { Lab } from "../../../../lab/lab";
import type { DrillContext } from "../../harness/drill";

/** What the simulated vendors call the objects of a resource type. */
const kinds: Readonly<Record<string, string>> = {
  "hcloud:index/firewall:Firewall": "firewall",
  "hcloud:index/placementGroup:PlacementGroup": "placement_group",
  "hcloud:index/primaryIp:PrimaryIp": "primary_ip",
  "hcloud:index/server:Server": "server",
  "proxmoxve:download/file:File": "file",
  "proxmoxve:hardware/mapping/pci:Pci": "mapping",
  "proxmoxve:index/acl:Acl": "acl",
  "proxmoxve:index/haresource:Haresource": "haResource",
  "proxmoxve:index/harule:Harule": "haRule",
  "proxmoxve:index/roleLegacy:RoleLegacy": "role",
  "proxmoxve:index/userLegacy:UserLegacy": "user",
  "proxmoxve:index/vmLegacy:VmLegacy": "vm",
  "proxmoxve:user/token:Token": "token",
};

/** Objects at the vendors, as `server 1`. The images are the user's, and a disk is part of its VM. */
export const vendorObjects = ({ world }: Lab): readonly string[] =>
  [...new HetznerCloud(world).allObjects(), ...new ProxmoxCluster(world).allObjects()]
    .filter(({ kind }) => kind !== "image" && kind !== "volume")
    .map(({ kind, id }) => `${kind} ${id}`)
    .sort();

/** Objects that only the state or only a vendor has. */
export async function disagreements(lab: Lab): Promise<readonly string[]> {
  const { deployment } = await lab.cli.state();
  const recorded = deployment.resources.flatMap(({ type, id = "" }) =>
    kinds[type] === undefined ? [] : [`${kinds[type]} ${id}`],
  );
  const existing = vendorObjects(lab);
  return [
    ...existing.filter((one) => !recorded.includes(one)).map((one) => `only at the vendor: ${one}`),
    ...recorded.filter((one) => !existing.includes(one)).map((one) => `only in the state: ${one}`),
  ];
}

/** Deploys, and checks that nothing is left to change. */
export async function converge(context: DrillContext): Promise<void> {
  const { lab } = context.stage;
  const { code, output } = await lab.up();
  context.check("'pulumi up' succeeds", code === 0 ? "" : output, "");
  const preview = await lab.pulumi(["preview", "--expect-no-changes"]);
  context.check("the next preview shows no changes", preview.code === 0 ? "" : preview.output, "");
  context.check("the state matches the vendors", await disagreements(lab), []);
}
