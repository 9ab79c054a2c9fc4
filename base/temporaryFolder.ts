import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import path from "node:path";
import { processExists } from "./processes";

const pidNamespace = "/proc/self/ns/pid";

/** Names the user, and where a pid is valid. Other machines and containers can share a folder. */
const pidScope = (): string =>
  createHash("sha256")
    .update(`${process.getuid?.()} ${hostname()} `)
    .update(existsSync(pidNamespace) ? readlinkSync(pidNamespace) : "")
    .digest("hex")
    .slice(0, 6);

const removeFolder = (folder: string): void => {
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
};

/** A killed process leaves its folders, which can hold the administrator's keys. */
function removeAbandoned(parent: string, scope: string): void {
  const pattern = new RegExp(String.raw`^hybrid-[a-z]+-${scope}\.(\d+)-\w{6}$`);
  try {
    for (const name of readdirSync(parent)) {
      const pid = pattern.exec(name)?.[1];
      if (pid !== undefined && !processExists(Number(pid))) removeFolder(path.join(parent, name));
    }
  } catch {
    // The parent is unreadable, or another run removes the same folder.
  }
}

/** Creates a private folder, which its caller removes. If the process is killed, the next call of any process does. */
export function createTemporaryFolder(name: string, parent = tmpdir()): string {
  const scope = pidScope();
  removeAbandoned(parent, scope);
  return mkdtempSync(path.join(parent, `hybrid-${name}-${scope}.${process.pid}-`));
}

/** Gives the work a private folder, and removes it afterwards, also if the process exits before. */
export async function withTemporaryFolder<T>(
  name: string,
  work: (folder: string) => Promise<T>,
  parent = tmpdir(),
): Promise<T> {
  const folder = createTemporaryFolder(name, parent);
  const remove = (): void => {
    removeFolder(folder);
  };
  process.once("exit", remove);
  try {
    return await work(folder);
  } finally {
    process.off("exit", remove);
    remove();
  }
}
