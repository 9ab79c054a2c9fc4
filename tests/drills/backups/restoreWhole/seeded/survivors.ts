import { isReady } from "../../../../../components/shared/kubernetes/readiness";
import { findNamed } from "../../../../../cli/stack/cluster/objects";
import { Outages } from "../../../../../simulation/outages";
import { machineIdOf, startVm, stopVm } from "../../../../../simulation/proxmox/vmPower";
import { getVm } from "../../../../../simulation/proxmox/vms";
import { disksOf } from "../../../../../simulation/proxmox/volumes";
import { requireEnd } from "../../../harness/hybrid";
import { differences } from "../files";
import { name, neighbour, type Notes, worker } from "./notes";
import type { Fault } from "./round";

/* The worker of the application is silent during the loss. Its neighbour on the control plane loses its disk too. */

interface Silence {
  readonly text: string;
  /** @returns what ends it */
  readonly begin: (notes: Notes) => () => unknown;
}

const withSilentWorker =
  ({ text, begin }: Silence): Fault =>
  ({ context, notes, restore }) => {
    const attached = (): readonly string[] =>
      disksOf(notes.proxmox, worker.vmId).map(({ id }) => id);
    const awaitWorker = (isUp: boolean): Promise<void> =>
      context.eventually("the worker is ready", isUp, async () =>
        isReady(findNamed(await notes.node.list("Node"), worker.name)),
      );
    const course = async () => {
      await notes.lose(neighbour);
      const [disks, claims] = [attached(), await notes.handlesOf(name)];
      const end = begin(notes);
      await awaitWorker(false);
      await context.eventually("the backup server runs", true, () => notes.hasBackupServer());
      const cause = `${worker.name} (VM ${worker.vmId}): ${text}`;
      requireEnd(context, await restore("--yes"), 1, cause, "wait for a later run: notes");
      const files = await notes.filesOfNeighbour();
      context.check("the files of its neighbour", differences(files, notes.savedOfNeighbour), []);
      await context.eventually(
        "its neighbour runs",
        1,
        async () => (await notes.pods(neighbour)).length,
      );
      context.check(
        "the disks of the worker, and the claims and starts of the application",
        [attached(), await notes.handlesOf(name), notes.starts.length],
        [disks, claims, 0],
      );
      end();
      await awaitWorker(true);
      return restore("--yes");
    };
    return Promise.resolve({ restore: course });
  };

export const survivorIsOff = withSilentWorker({
  text: "is switched off",
  begin: ({ proxmox }) => {
    stopVm(proxmox, worker.vmId);
    return () => startVm(proxmox, worker.vmId);
  },
});

export const survivorHangs = withSilentWorker({
  text: "does not respond",
  begin: ({ proxmox }) => {
    const outages = new Outages(proxmox.store);
    outages.begin({ kind: "machineDown", machine: machineIdOf(getVm(proxmox, worker.vmId)) });
    return () => {
      outages.endAll();
    };
  },
});
