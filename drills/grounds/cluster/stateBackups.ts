import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { runSync } from "../../../config/processes";
import { CannotRunError, type DrillContext } from "../../harness/drill";

/** Gives the commands in a directory a remote while `work` runs, and checks for a backup before and after the change. */
export async function withStateBackups<T>(
  context: DrillContext,
  directory: string,
  work: () => Promise<T>,
): Promise<T> {
  if (runSync("sh", ["-c", "command -v rclone"]).code !== 0) {
    throw new CannotRunError("rclone: not installed. Fix: apt-get install rclone");
  }
  const [file, remote] = [path.join(directory, "backup.yaml"), path.join(directory, "backups")];
  const recipients = [await identityToRecipient(await generateX25519Identity())];
  mkdirSync(remote);
  writeFileSync(file, JSON.stringify({ remote, recipients }));
  try {
    const result = await work();
    const files = readdirSync(remote, { recursive: true, encoding: "utf8" });
    context.check("state backups", files.filter((one) => one.endsWith(".age")).length, 2);
    return result;
  } finally {
    for (const one of [file, remote]) rmSync(one, { recursive: true });
  }
}
