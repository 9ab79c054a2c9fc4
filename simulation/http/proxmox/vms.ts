import { randomUUID } from "node:crypto";
import type { ProxmoxCluster } from "../../proxmox/cluster";
import { proxmoxError } from "../../proxmox/home";
import type { Vm } from "../../proxmox/objects";
import { hasPrivilege } from "../../proxmox/permissions";
import { resizeDisk } from "../../proxmox/vmDisks";
import { rebootVm, startVm, stopVm } from "../../proxmox/vmPower";
import { createVm, deleteVm, updateVm } from "../../proxmox/vms";
import { detach, disksOf } from "../../proxmox/volumes";
import type { Routes } from "../request";
import { type Call, existing, task } from "./call";
import { checkOptions, configOf, orderedDisks, shownOptions } from "./vmOptions";

const vmAt = (cluster: ProxmoxCluster, host: string, id: string): Vm =>
  existing(
    cluster.all("vm").find(({ vmId, node }) => `${vmId}` === id && node === host),
    `Configuration file 'nodes/${host}/qemu-server/${id}.conf' does not exist`,
  );

const statusOf = ({ vmId, status, config }: Vm): object => ({
  vmid: vmId,
  status,
  name: config.name,
  tags: config.tags.join(";"),
});

/** Sets options, and removes those that the parameter `delete` lists. */
export function setOptions({ cluster, sent }: Call, host: string, id: string): void {
  const { vmId, config } = vmAt(cluster, host, id);
  const { delete: list, ...changes } = sent;
  const deleted = list?.split(",") ?? [];
  if (Object.keys(sent).length === 0) throw proxmoxError(500, "no options specified");
  const both = deleted.find((key) => key in changes);
  if (both !== undefined)
    throw proxmoxError(400, `you can't use '-${both}' and -delete ${both}' at the same time`);
  checkOptions(cluster, vmId, {
    ...Object.fromEntries(deleted.map((key) => [key, ""])),
    ...changes,
  });
  const kept = Object.entries(config.options ?? {}).filter(([key]) => !deleted.includes(key));
  updateVm(cluster, vmId, configOf(cluster, { ...Object.fromEntries(kept), ...changes }));
  unlink(cluster, vmId, deleted);
}

function unlink(cluster: ProxmoxCluster, vmId: number, slots: readonly string[]): void {
  for (const { id, attachedTo } of disksOf(cluster, vmId))
    if (slots.includes(attachedTo?.slot ?? "")) detach(cluster, id, vmId);
}

const vmTask =
  (type: string, work: (cluster: ProxmoxCluster, vmId: number, sent: Call["sent"]) => unknown) =>
  ({ cluster, sent }: Call, host: string, id: string): string =>
    task(cluster, host, type, () => work(cluster, vmAt(cluster, host, id).vmId, sent));

export const vmRoutes: Routes<Call> = {
  "GET nodes/*/qemu": ({ cluster }, host) =>
    cluster
      .all("vm")
      .filter(
        ({ node, vmId }) => node === host && hasPrivilege(cluster, `/vms/${vmId}`, "VM.Audit"),
      )
      .map(statusOf),
  "POST nodes/*/qemu": ({ cluster, sent: { vmid, ...options } }, node) => {
    const vmId = Number(vmid);
    checkOptions(cluster, vmId, options);
    const settings = configOf(cluster, { smbios1: `uuid=${randomUUID()}`, ...options });
    return task(cluster, node, "qmcreate", () =>
      createVm(cluster, { node, vmId, settings, disks: orderedDisks(options) }),
    );
  },
  "GET nodes/*/qemu/*/config": ({ cluster }, host, id) =>
    shownOptions(cluster, vmAt(cluster, host, id)),
  "PUT nodes/*/qemu/*/config": setOptions,
  "PUT nodes/*/qemu/*/unlink": ({ cluster, sent: { idlist = "" } }, host, id) => {
    const { vmId } = vmAt(cluster, host, id);
    checkOptions(cluster, vmId, { [idlist]: "" });
    unlink(cluster, vmId, [idlist]);
  },
  "PUT nodes/*/qemu/*/resize": vmTask("resize", (cluster, vmId, { disk = "", size = "" }) => {
    // A size without a unit is in bytes.
    const bytes = Number.parseFloat(size) * 1024 ** ("KMGT".indexOf(size.slice(-1)) + 1);
    resizeDisk(cluster, vmId, disk, bytes / 2 ** 30);
  }),
  "GET nodes/*/qemu/*/status/current": ({ cluster }, host, id) => statusOf(vmAt(cluster, host, id)),
  "POST nodes/*/qemu/*/status/start": vmTask("qmstart", startVm),
  "POST nodes/*/qemu/*/status/stop": vmTask("qmstop", stopVm),
  "POST nodes/*/qemu/*/status/reboot": vmTask("qmreboot", rebootVm),
  "DELETE nodes/*/qemu/*": vmTask("qmdestroy", (cluster, vmId, sent) => {
    deleteVm(cluster, vmId, {
      destroysUnreferencedDisks: sent["destroy-unreferenced-disks"] === "1",
    });
  }),
};
