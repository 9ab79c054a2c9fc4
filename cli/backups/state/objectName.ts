import type { Descent } from "./descent";

/** The facts in the name of a backup. */
export interface BackupName {
  readonly project: string;
  readonly stack: string;
  readonly time: Date;
  /** SHA-256 of the encrypted file. */
  readonly checksum: string;
}

const compactTime = (time: Date): string => time.toISOString().replaceAll(/[-:]/g, "");

/** Path below the remote: `hybrid/prod/20261121T224501.123Z-<sha256>.age`. */
export const objectPath = ({ project, stack, time, checksum }: BackupName): string =>
  `${project}/${stack}/${compactTime(time)}-${checksum}.age`;

/** Path of an upload until it was downloaded and decrypted. */
export const unverifiedPath = (name: BackupName): string => `${objectPath(name)}.unverified`;

/** The start of the path of the file whose name has the descent of a backup. */
export const descentPrefix = ({ project, stack, time }: Omit<BackupName, "checksum">): string =>
  `${project}/${stack}/${compactTime(time)}--descent-`;

export const descentPath = (name: BackupName, descent: Descent): string =>
  descentPrefix(name) +
  [descent.generation, descent.written, descent.parent, descent.digest].join("-");

/** @returns undefined if it is not the path of a descent */
export function readDescentPath(path: string): readonly [prefix: string, Descent] | undefined {
  const [, prefix, generation, written, parent, digest = ""] =
    /^(.+--descent-)(\d{1,14})-(\d{1,14})-(\d{1,14})-([0-9a-f]{16})$/.exec(path) ?? [];
  if (prefix === undefined) return undefined;
  const position = { generation: Number(generation), written: Number(written) };
  return [prefix, { ...position, parent: Number(parent), digest }];
}

const pattern = /^([^/]+)\/([^/]+)\/(\d{8}T\d{6}\.\d{3}Z)-([0-9a-f]{64})\.age(\.unverified)?$/;

/** Parses a path below the remote. @returns undefined if it is not the path of a backup */
export function readObjectPath(
  path: string,
): (BackupName & { readonly isVerified: boolean }) | undefined {
  const [, project, stack, compact = "", checksum, suffix] = pattern.exec(path) ?? [];
  if (project === undefined || stack === undefined || checksum === undefined) return undefined;
  const time = new Date(compact.replace(/^(.{4})(..)(..T..)(..)/, "$1-$2-$3:$4:"));
  if (Number.isNaN(time.getTime())) return undefined;
  return { project, stack, time, checksum, isVerified: suffix === undefined };
}
