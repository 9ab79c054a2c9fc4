import {
  contentsText,
  eraseCode,
  gibOf,
} from "../../../components/talosNode/machines/own/hardware";
import { shareDirectory, shareKey, shareName } from "../../../config/model/storage/machineShares";
import { dnsLabel } from "../../../config/sections/values/formats";
import { diskSelector } from "../../../config/sections/machine";
import { formatValue } from "../../../config/problems/problem";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import { isInCode } from "../../../config/problems/wording";
import { UsageError } from "../../base/command/exitCodes";
import type { Prompts } from "../../base/terminal/dialog";
import { identityOf, titleOf } from "../../deploy/interview/machine";
import type { Invocation } from "../../stack/command";
import { withKeys, withValues } from "../../stack/project/stackEdit";
import { fileSystemOf } from "../../stack/vendors/machineDisks";
import { copyFiles, hasDeadDataDisk, joinRefusal } from "./disks";
import { diskWithCode, erasureText, formatDisk, readAgain, type Target, wipeDisk } from "./format";

export type DiskOptions = Readonly<
  Record<"filesystem" | "format" | "share" | "dataDisk", string | undefined>
>;

/** What the command asks and writes. */
export interface Change {
  /** For the screen, before the question. */
  readonly lines: readonly string[];
  readonly question: string;
  /** The new stack file; undefined if the file has a form that cannot be edited. */
  readonly edited: string | undefined;
  /** Changes a disk. @returns the stack file to write */
  readonly prepare?: () => Promise<string | undefined>;
  readonly next: string;
}

/** The share that gets the disk: a new one, a directory of this node, or one whose disk is missing. */
async function askShare(
  { node, hardware, shares }: Target,
  given: string | undefined,
  prompts: Prompts | undefined,
): Promise<AnyShare> {
  const missing = shares.filter(
    (share) =>
      share.node === node.name && share.filesystem && !fileSystemOf(hardware, share.filesystem),
  );
  const names = missing.map(shareName);
  const replaces = names.length > 0 ? `; ${names.join(" or ")} replaces its missing disk` : "";
  const isFirst = missing.length === 0 && shares.every((share) => share.name !== undefined);
  const name =
    given ??
    (isFirst
      ? "sharedStorage"
      : await prompts?.text(`Name of the share, such as films${replaces}`, names[0]));
  const old = shares.find((share) => shareName(share) === name);
  if (old && (missing.includes(old) || (old.node === node.name && !old.filesystem))) return old;
  if (old)
    throw new UsageError(
      `--share: hybrid:${shareKey(old)} has its disk, or is not on ${node.name}`,
      `give another name${replaces}`,
    );
  if (name === "sharedStorage") return {};
  if (name !== undefined && dnsLabel.safeParse(name).success) return { name };
  throw new UsageError(
    `--share: expected a new name of lower-case letters, digits and '-', a letter first, got ${formatValue(name)}`,
    `add --share <name>${replaces}`,
  );
}

function askFilesystem(target: Target, prompts: Prompts | undefined): Promise<string> | undefined {
  const choices = target.hardware.disks.flatMap((disk) =>
    disk.contents
      .filter((content) => joinRefusal(target, content) === undefined)
      .map((content) => ({
        value: content.uuid ?? "",
        label: titleOf(disk),
        hint: contentsText([content]),
      })),
  );
  if (choices.length === 0) return undefined;
  return prompts?.one(
    "Which disk shall join with its files?",
    [...choices, { value: "", label: "None" }],
    choices[0]?.value,
  );
}

/** @returns undefined if the owner has chosen no disk */
export async function askShareDisk(
  invocation: Invocation<DiskOptions>,
  target: Target,
  text: string,
  prompts: Prompts | undefined,
): Promise<Change | undefined> {
  const { options, stack } = invocation;
  const { node, hardware } = target;
  const erased =
    options.format === undefined ? undefined : diskWithCode(invocation, target, options.format);
  // Talos creates no volume while a smaller one fails.
  if (erased && hasDeadDataDisk(target))
    throw new UsageError(
      `--format: machine.dataDisk of ${node.name} is missing, and Talos formats nothing else until it is back`,
      "check its cable, or add --data-disk as in the list",
    );
  const uuid = erased
    ? "new"
    : (options.filesystem?.toLowerCase() ?? (await askFilesystem(target, prompts)));
  if (!uuid) return undefined;
  const found = fileSystemOf(hardware, uuid);
  const up = `hybrid up --stack ${stack}`;
  // The program has the edit that an earlier run has printed.
  const own = target.shares.find((share) => share.node === node.name && share.filesystem === uuid);
  if (isInCode() && found && own) return { lines: [], question: "", edited: text, next: up };
  const refusal = found ? joinRefusal(target, found) : "no disk has it";
  if (!erased && refusal !== undefined)
    throw new UsageError(
      `--filesystem: ${formatValue(uuid)} cannot join: ${refusal}`,
      `take one from the list, or copy its files (${copyFiles})`,
    );
  const share = await askShare(target, options.share, prompts);
  const edit = (filesystem: string): string | undefined => {
    const keys = { node: node.name, filesystem };
    if (share.node)
      return withValues(text, [[[...shareKey(share).split("."), "filesystem"], filesystem]]);
    return share.name
      ? withKeys(text, "shares", { [share.name]: keys })
      : withKeys(text, "sharedStorage", keys);
  };
  const kept = "The files stay as they are. Only the top directory gets another owner and mode.";
  return {
    lines: [
      // A program gets its edit as code.
      ...(isInCode()
        ? []
        : [
            `  hybrid:${shareKey(share)}: { node: ${node.name}, filesystem: ${erased ? "<its new UUID>" : uuid} }`,
          ]),
      erased ? erasureText(erased) : kept,
      ...(share.node && !share.filesystem
        ? [`The present files of this share stay in ${shareDirectory(share)}. Nothing copies them.`]
        : []),
    ],
    question: `${isInCode() ? `Erase the disk for hybrid:${shareKey(share)}` : `${erased ? "Erase the disk, and write" : "Write"} this share`}${share.filesystem ? " in place of its missing disk" : ""}?`,
    edited: edit(uuid),
    ...(erased && { prepare: async () => edit(await formatDisk(invocation, target, erased)) }),
    // Applications must not start on a new disk that the backup can fill.
    next: share.filesystem
      ? `hybrid restore --stack ${stack}`
      : `${up}. To give applications its directories: docs/applications/data.md#shared-directories`,
  };
}

/** The keys of `machine` with a new disk in place of a dead `dataDisk`. Talos partitions it when it gets them. */
export function newDataDisk(
  invocation: Invocation<DiskOptions>,
  target: Target,
): {
  readonly machine: Target["node"]["machine"];
  readonly erases: string;
  readonly wipe: () => Promise<void>;
} {
  const { format, dataDisk: id } = invocation.options;
  const { node, hardware } = target;
  if (!hasDeadDataDisk(target))
    throw new UsageError(
      `--data-disk: only replaces a dead dataDisk, and ${node.name} has none`,
      "remove the option. The disk then joins as a share",
    );
  const disk = format === undefined ? undefined : diskWithCode(invocation, target, format);
  const identity = disk && identityOf(hardware, disk);
  if (!disk || !identity || diskSelector(identity)[1] !== id)
    throw new UsageError(
      `--data-disk: expected the id of a disk, and its code in --format, got ${formatValue(id)}`,
      `take both from the list of: ${readAgain(invocation, target)}`,
    );
  const { volumesGiB: _former, ...others } = node.machine;
  const dataDisk = {
    ...identity,
    sizeGiB: gibOf(disk.bytes),
    erase: eraseCode({ ...disk, contents: [] }),
  };
  return {
    machine: { ...others, dataDisk },
    erases: `${erasureText(disk)} The dead disk has ${node.machine.dataDisk?.sizeGiB ?? 0} GiB.`,
    wipe: () => wipeDisk(invocation, target, disk),
  };
}
