import { randomUUID } from "node:crypto";
import { chmodSync, chownSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { homeRegion } from "../../../../../config/model/nodes/labels";
import { namespace as databases } from "../../../../../platform/features/postgres/databases";
import { reversedListsSetting } from "../../../../../simulation/http/proxmox";
import type { Volume } from "../../../../../simulation/proxmox/objects";
import { copyVolume, findVolume, keyOf } from "../../../../../simulation/proxmox/volumes";
import { changeSetting } from "../../../../../simulation/settings";
import { run } from "../../../grounds/daemons/command";
import { checkEnd } from "../../../harness/hybrid";
import { answering, lastQuestion } from "../../restore/answers";
import { copyDatastore } from "../../restore/markedDisks";
import { filesIn } from "../files";
import { directoryOfDisk } from "../node";
import { name, type Notes, user } from "./notes";
import type { Fault, Round } from "./round";

/* Copies of disks with their names, on the other datastore. Each has one file that its disk lacks. */

const directoryOf = ({ id, node }: Volume): string =>
  directoryOfDisk([homeRegion, node, id.replace(":", "/")].join("/"));

/** The copy is large enough for each edit of the stack file. */
async function copyOf({ proxmox }: Notes, disk: Volume): Promise<Volume> {
  const datastoreId = disk.datastoreId === copyDatastore ? "local-zfs" : copyDatastore;
  const copy = copyVolume(proxmox, { ...disk, sizeGiB: 100 }, { datastoreId });
  rmSync(directoryOf(copy), { recursive: true, force: true });
  if (!existsSync(directoryOf(disk))) return copy;
  await run("cp", ["-a", directoryOf(disk), directoryOf(copy)]);
  const marker = `${directoryOf(copy)}/copy-${randomUUID()}`;
  writeFileSync(marker, copy.id);
  chownSync(marker, user, user);
  chmodSync(marker, 0o660);
  return copy;
}

/** With `--yes`, the application gets neither a copy nor its backup. */
async function checkWaiting({ context, notes, restore }: Round): Promise<void> {
  const before = await notes.directory();
  const { code, output } = await restore("--yes");
  context.check("the exit code says that it waits", [1, 3].includes(code) || code, true);
  checkEnd(context, { code, output }, code, "its disk is gone", "wait for a later run: notes");
  context.check("its disk and starts", [await notes.directory(), notes.starts.length], [before, 0]);
}

export const declinedCopies: Fault = async (round) => {
  const { context, notes, restore } = round;
  const disks = [...(await notes.disksOf(name)), ...(await notes.disksOf(databases))];
  const copies = await Promise.all(disks.map((disk) => copyOf(notes, disk)));
  return {
    restore: async () => {
      changeSetting(notes.proxmox.store, reversedListsSetting, true);
      await checkWaiting(round);
      const end = await restore("", answering(/ lost\?/, lastQuestion));
      changeSetting(notes.proxmox.store, reversedListsSetting, false);
      const left = copies.filter(({ id }) => findVolume(notes.proxmox, id));
      context.check("the copies that are left", left.length, copies.length);
      for (const copy of left) notes.proxmox.objects("volume").remove(keyOf(copy));
      return end;
    },
  };
};

/** Only the first volume has a copy. If its disk survives, the restore must ask nothing about it. */
export const chosenCopy: Fault = async (round) => {
  const { notes, lost, restore } = round;
  const directory = await notes.directory();
  const [disk] = (await notes.disksOf(name)).filter((own) => directoryOf(own) === directory);
  if (disk === undefined) throw new Error(`${name}: has no disk`);
  const copy = await copyOf(notes, disk);
  if (!lost.includes(name)) {
    const remove = (): void => {
      notes.proxmox.objects("volume").remove(keyOf(copy));
    };
    return { restore: () => restore("--yes").finally(remove) };
  }
  return {
    files: filesIn(directoryOf(copy)),
    restore: async () => {
      await checkWaiting(round);
      return restore("", answering(/^Use /, lastQuestion));
    },
  };
};
