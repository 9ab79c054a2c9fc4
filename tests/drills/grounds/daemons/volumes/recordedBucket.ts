import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../../base/root";
import { releaseCommits } from "../../../harness/releaseSources";
import { appBackups, plainEndpoint } from "./bucket";

/* Copies backups between the bucket of a drill and `tests/compatibility`. */

/** The backups that a release has written. */
export const recordedBy = (release: keyof typeof releaseCommits): string =>
  path.join(root, "tests", "compatibility", releaseCommits[release]);

async function request(endpoint: string, target: string, options?: RequestInit): Promise<Buffer> {
  const response = await fetch(`${endpoint}/${appBackups.bucket}${target}`, options);
  if (!response.ok) throw new Error(`${target}: the S3 server returned ${response.status}`);
  return Buffer.from(await response.arrayBuffer());
}

const keysIn = async (endpoint: string, folder: string): Promise<readonly string[]> =>
  (await request(endpoint, `?prefix=${folder}/`)).toString().match(/(?<=<Key>)[^<]+/g) ?? [];

/** Writes each object of a folder to the file of its key below `directory`. */
export async function download(
  folder: string,
  directory: string,
  endpoint = plainEndpoint,
): Promise<void> {
  for (const key of await keysIn(endpoint, folder)) {
    const file = path.join(directory, key);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, await request(endpoint, `/${key}`));
  }
}

/** Replaces the objects of a folder by the files below `directory`. */
export async function upload(
  directory: string,
  folder: string,
  endpoint = plainEndpoint,
): Promise<void> {
  for (const key of await keysIn(endpoint, folder))
    await request(endpoint, `/${key}`, { method: "DELETE" });
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = path.join(entry.parentPath, entry.name);
    const body = readFileSync(file);
    await request(endpoint, `/${folder}/${path.relative(directory, file)}`, {
      method: "PUT",
      body,
    });
  }
}
