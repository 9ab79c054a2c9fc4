import { createWriteStream, mkdirSync, symlinkSync, utimesSync } from "node:fs";
import path from "node:path";
import { Readable } from "node:stream";
import { finished, pipeline } from "node:stream/promises";
import { extract, type ReadEntry } from "tar";
import { FixableError } from "../../../../../base/fixableError";
import { isTaken } from "../../../../base/files/newFile";
import { printable } from "../../../../base/terminal/printable";
import type { Chunks } from "../../copy/streams";
import type { SnapshotEntry } from "./tree";

const unusable = (name: string): Error =>
  new FixableError(
    `${printable(name)}: the name leaves the folder, or occurs twice on this file system. Nothing was saved`,
    "download a path without it",
  );

/** Writes output of `restic dump` into a new folder. An application can put any name into its backup. */
export class Unpacker {
  /** They are created last, so that no file is written through one. */
  readonly #links: (readonly [target: string, file: string])[] = [];

  public async file(chunks: Chunks, file: string, { mode, time }: SnapshotEntry): Promise<void> {
    mkdirSync(path.dirname(file), { recursive: true });
    await pipeline(chunks, createWriteStream(file, { flags: "wx", mode: mode | 0o400 }));
    utimesSync(file, time, time);
  }

  public async folder(archive: Chunks, cwd: string, { mode, time }: SnapshotEntry): Promise<void> {
    const filter = (name: string, entry: ReadEntry): boolean => {
      const file = path.join(cwd, name);
      // The file system of macOS takes `a` and `A` for one name.
      if (name.split("/").includes("..") || (entry.type !== "Directory" && isTaken(file)))
        throw unusable(name);
      entry.mode = ((entry.mode ?? 0) & 0o777) | 0o400;
      if (entry.type === "SymbolicLink") this.#links.push([entry.linkpath ?? "", file]);
      return entry.type === "File" || entry.type === "Directory";
    };
    mkdirSync(path.dirname(cwd), { recursive: true });
    mkdirSync(cwd, { recursive: true, mode: mode | 0o700 });
    const stream = Readable.from(archive);
    try {
      const input = stream.iterator({ destroyOnReturn: false });
      // One entry at a time, so that the filter finds each earlier one on the disk.
      await extract({ input, cwd, strict: true, preserveOwner: false, jobs: 1, filter });
      // tar stops at the archive's last block, but only the end of the stream shows that the download is whole.
      await finished(stream.resume());
    } finally {
      stream.destroy();
    }
    utimesSync(cwd, time, time);
  }

  public finish(): void {
    for (const [, file] of this.#links) mkdirSync(path.dirname(file), { recursive: true });
    for (const [target, file] of this.#links) {
      if (isTaken(file)) throw unusable(path.basename(file));
      symlinkSync(target, file);
    }
  }
}
