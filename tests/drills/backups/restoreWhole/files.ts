import { randomBytes } from "node:crypto";
import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { checksumOf } from "../../../../cli/base/files/checksum";
import { giveTo } from "../../grounds/daemons/container";

/** Owner, mode and content of each path of a volume. `.` is the mount point. */
export type Files = Readonly<Record<string, string>>;

export function filesIn(volume: string): Files {
  const names = readdirSync(volume, { recursive: true, encoding: "utf8" });
  const described = (file: string): string => {
    const entry = lstatSync(file);
    const content = entry.isFile()
      ? checksumOf(readFileSync(file))
      : entry.isSymbolicLink() && readlinkSync(file);
    return `${entry.uid}:${entry.gid} ${entry.mode.toString(8)} ${content || "directory"}`;
  };
  return Object.fromEntries(
    [".", ...names].map((name) => [name, described(path.join(volume, name))]),
  );
}

/** A line for each path that differs. */
export const differences = (seen: Files, expected: Files): readonly string[] =>
  Object.keys({ ...expected, ...seen })
    .filter((name) => seen[name] !== expected[name])
    .map((name) => {
      const [is, was] = [seen, expected].map((files) => files[name]?.slice(0, 24) ?? "missing");
      return `${name}: ${is}, was ${was}`;
    });

/** Writes files of each kind as a user, and `largeCount` of 2 MiB that do not compress. */
export async function fill(volume: string, user: number, largeCount: number): Promise<void> {
  const at = (name: string): string => path.join(volume, name);
  mkdirSync(at("private/empty"), { recursive: true, mode: 0o700 });
  mkdirSync(at("large"));
  writeFileSync(at("page one.txt"), randomBytes(600).toString("hex"));
  writeFileSync(at("private/key"), randomBytes(32), { mode: 0o600 });
  writeFileSync(at("private/run"), "#!/bin/sh\n", { mode: 0o750 });
  writeFileSync(at("private/.lock"), "", { mode: 0o444 });
  symlinkSync("page one.txt", at("link"));
  for (let index = 0; index < largeCount; index += 1)
    writeFileSync(at(`large/${index}.jpg`), randomBytes(2 << 20));
  await giveTo(user, ...["private", "large", "page one.txt", "link"].map(at));
}

/** As an image that starts as root leaves its volume: private to its user, with one file of root. */
export function makePrivate(volume: string, user: number): void {
  writeFileSync(path.join(volume, "installed"), "1\n", { mode: 0o640 });
  chownSync(volume, user, user);
  chmodSync(volume, 0o700);
}
