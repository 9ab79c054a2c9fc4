import { readFileSync } from "node:fs";
import path from "node:path";
import type { HetznerView, ProxmoxView, Views } from "../../../cli/commands/restore/vendors";
import { isMachine } from "../../../cli/commands/restore/verdict";
import { resourceNameOf, type Resource } from "../../../cli/stack/state/resources";
import { parseState } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { root } from "../../../base/root";

/** Two servers, and three VMs of which one is a control plane. */
export const recordedState = parseState(
  readFileSync(path.join(root, "tests/compatibility/f328bef9/state.json"), "utf8"),
);

const ofType = (type: string): readonly Resource[] =>
  recordedState.deployment.resources.filter((resource) => resource.type === type);

/** What the vendors list after the loss of the machines whose names match. */
export function viewsWithout(
  lost = /^$/,
): Views & { readonly vps: HetznerView; readonly home: ProxmoxView } {
  const left = (type: string) =>
    ofType(type)
      .filter((resource) => !isMachine(resource) || !lost.test(resourceNameOf(resource)))
      .map((resource) => ({ id: Number(resource.id), name: resourceNameOf(resource) }));
  const types = [resourceType.server, resourceType.primaryIp, resourceType.firewall];
  const guests = left(resourceType.homeVm).map(({ id, name }) => ({
    type: "qemu",
    node: "pve",
    status: "running",
    vmid: id,
    name,
  }));
  return {
    vps: {
      isSameAccount: true,
      objects: Object.fromEntries(types.map((type) => [type, left(type)])),
      volumes: [],
    },
    home: { isSameAccount: true, guests, disks: [], unlisted: [] },
    silence: {},
  };
}
