// @lazyImports
import { connect } from "node:net";
import * as proxmox from "@bpg/pulumi-proxmoxve";
import * as pulumi from "@pulumi/pulumi";
import { type Json, numberAt, textAt } from "../../../base/json";
import { reportFact } from "../../../config/run/runFacts";
import { isSimulated } from "../../../config/run/simulatedRun";
import { resourceHook } from "../../shared/run/hooks";

const connectMilliseconds = 3_000;

/** A VM as Proxmox lists it. */
export interface ListedVm {
  readonly vmId: number;
  readonly nodeName: string;
  readonly status?: string;
}

/** The provider has no timeout, and would wait for minutes for a host that is down. */
export function checkConnection(endpoint: string): Promise<void> {
  const { hostname, port } = new URL(endpoint);
  const host = hostname.replace(/^\[(.*)\]$/, "$1");
  return new Promise<void>((resolve, reject) => {
    const socket = connect({ host, port: Number(port || 443), timeout: connectMilliseconds });
    socket.on("connect", () => {
      socket.destroy();
      resolve();
    });
    socket.on("timeout", () => socket.destroy(new Error(`${endpoint} does not respond`)));
    socket.on("error", reject);
  });
}

/** The VMs of a cluster on the hosts that respond. */
export async function listVms(
  clusterName: string,
  endpoint: string,
  parent: pulumi.Resource,
): Promise<readonly ListedVm[]> {
  if (!isSimulated()) await checkConnection(endpoint);
  return (await proxmox.getVmsLegacy({ tags: [clusterName] }, { parent })).vms;
}

/** Stores the current host of one VM. A refresh of all resources fails while a host with a VM is down. */
export const refreshCommand = (name: string, stack: string): string =>
  `pulumi refresh --stack ${stack} --yes --target '**:VmLegacy::${name}'`;

/**
 * Rejects the update of a VM that has moved since the last refresh, also in a preview. The provider sends it to
 * the host in the state, so it would fail halfway through the run.
 */
export const rejectStaleHost = (
  name: string,
  list: () => Promise<readonly ListedVm[]>,
): pulumi.ResourceHook =>
  resourceHook(
    `${name}-current-host`,
    async ({ oldOutputs }) => {
      const recorded = oldOutputs as Json | undefined;
      // The provider reports an API that does not respond.
      const vms = await list().catch(() => []);
      const host = vms.find(({ vmId }) => vmId === numberAt(recorded, "vmId"))?.nodeName;
      if (host === undefined || host === textAt(recorded, "nodeName")) return;
      reportFact({ movedVm: name });
      throw new Error(
        `${name}: not changed, because the VM has moved from ${textAt(recorded, "nodeName")} to ${host}. ` +
          `Fix: ${refreshCommand(name, pulumi.getStack())}, then this command again`,
      );
    },
    { onDryRun: true },
  );
