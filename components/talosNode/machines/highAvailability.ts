import * as proxmox from "@bpg/pulumi-proxmoxve";
import type * as pulumi from "@pulumi/pulumi";
import type { HomeNodeSettings } from "../../../config/sections/settings";
import type { Machine } from "./machine";

/** Lets Proxmox restart a VM on another host, and migrate it back when its own host returns. */
export function highAvailability(
  { name, vmId }: HomeNodeSettings,
  host: string,
  { resource: vm, identity }: Machine,
  parent: pulumi.Resource,
): void {
  const resourceId = `vm:${vmId}`;
  // The deletion of a VM removes it from HA, and the new VM has the same id.
  const following = (...earlier: pulumi.Resource[]): pulumi.CustomResourceOptions => ({
    parent,
    dependsOn: earlier,
    replaceWith: earlier,
    replacementTrigger: identity,
    deleteBeforeReplace: true,
  });
  const managed = new proxmox.Haresource(
    name,
    // With the default of one each, Proxmox gives up a VM that fails to start before it has tried a third host.
    { resourceId, state: "started", maxRestart: 3, maxRelocate: 2 },
    following(vm),
  );
  new proxmox.Harule(
    name,
    {
      rule: `talos-${vmId}`,
      type: "node-affinity",
      resources: [resourceId],
      nodes: { [host]: 1 },
      // A strict rule would allow no other host.
      strict: false,
    },
    following(vm, managed),
  );
}
