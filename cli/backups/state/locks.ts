import path from "node:path";
import { messageOf } from "../../../base/messageOf";
import { shellWord } from "../../../base/shell";
import { BackupError } from "../../stack/bucket/backupError";
import { type BucketClient, RcloneError } from "../../stack/bucket/bucket";
import type { StackContext } from "../../stack/context";
import { backendDirectory } from "../../stack/state/backendFiles";
import { isDeadLocalProcess, removeCorruptAttributes } from "../../stack/state/lock";
import type { Archive } from "./archive";

/** A lock file of the engine. */
interface Lock {
  readonly username: string;
  readonly hostname: string;
  readonly pid: number;
  /** ISO 8601. */
  readonly timestamp: string;
  /** Path of the lock file for rclone. */
  readonly file: string;
}

const causeOf = (error: unknown): string =>
  error instanceof RcloneError ? error.output : messageOf(error);

/** A value in a connection string of rclone. */
const quoted = (value: string): string => `"${value.replaceAll('"', '""')}"`;

function s3Remote(url: URL): string {
  const { searchParams } = url;
  const endpoint = searchParams.get("endpoint");
  const isHttp =
    searchParams.get("disableSSL") === "true" || searchParams.get("disable_https") === "true";
  const address =
    endpoint === null || endpoint.includes("://")
      ? endpoint
      : `${isHttp ? "http" : "https"}://${endpoint}`;
  const region = searchParams.get("region") ?? process.env["AWS_REGION"];
  const profile = searchParams.get("profile");
  const options = [
    `provider=${address === null ? "AWS" : "Other"}`,
    "env_auth=true",
    ...(region === undefined ? [] : [`region=${quoted(region)}`]),
    ...(profile === null ? [] : [`profile=${quoted(profile)}`]),
    ...(address === null ? [] : [`endpoint=${quoted(address)}`]),
  ];
  return `:s3,${options.join(",")}:${url.hostname}${url.pathname}`;
}

/**
 * The rclone remote with the files of a state backend.
 *
 * @param backendUrl the URL in the output of `pulumi whoami`
 * @returns undefined for backends without files, and for backends other than directories and S3
 */
export function backendFilesRemote(backendUrl: string): string | undefined {
  const directory = backendDirectory(backendUrl);
  if (directory !== undefined) return directory;
  return backendUrl.startsWith("s3://") ? s3Remote(new URL(backendUrl)) : undefined;
}

/**
 * The locks of a stack; none if the files of the backend cannot be listed.
 *
 * @throws BackupError if the backend does not respond
 */
export async function listLocks(
  client: BucketClient,
  backendUrl: string,
  project: string,
  stack: string,
): Promise<readonly Lock[]> {
  const remote = backendFilesRemote(backendUrl);
  if (remote === undefined) return [];
  const directory = `${remote.replace(/\/$/, "")}/.pulumi/locks/organization/${project}/${stack}`;
  const folder = client.remote(directory, { signal: null });
  const list = async (): Promise<readonly string[]> => {
    const names = await folder.names("", "--min-size=1B").catch((error: unknown) => {
      if (error instanceof RcloneError && error.isMissing) return [];
      throw new BackupError(`the locks at ${backendUrl} cannot be listed:\n${causeOf(error)}`);
    });
    return names.filter((name) => name.endsWith(".json"));
  };
  const locks = (await list()).map(async (name): Promise<Lock[]> => {
    const file = folder.at(name);
    const { stdout, stderr } = await folder
      .call("cat", name)
      .catch((error: unknown) => ({ stdout: "", stderr: causeOf(error) }));
    if (stdout !== "") return [{ ...(JSON.parse(stdout) as Omit<Lock, "file">), file }];
    // The run may have removed its lock in the meantime. rclone prints nothing for a refused file either.
    if (!(await list()).includes(name)) return [];
    throw new BackupError(`the lock ${file} cannot be read:\n${stderr}`.trim());
  });
  return (await Promise.all(locks)).flat();
}

/** Such as `ops@runner (pid 4711) since 2026-11-21T22:45:01Z`. */
export const formatLock = ({ username, hostname, pid, timestamp }: Lock): string =>
  `${username}@${hostname} (pid ${pid}) since ${timestamp}`;

/**
 * Removes the lock and the corrupt attribute files of a killed restore. Unlike `pulumi cancel`, this also works if
 * the stack is incomplete.
 *
 * @throws BackupError if another run may hold the lock
 */
export async function removeStaleLocks(
  {
    pulumi,
    bucket,
    terminal: { print: log },
  }: Pick<StackContext, "pulumi" | "bucket" | "terminal">,
  { project, stack }: Archive,
): Promise<void> {
  const backendUrl = await pulumi.backendUrl();
  for (const file of removeCorruptAttributes(backendUrl)) log(`removed the corrupt file ${file}`);
  const locks = await listLocks(bucket, backendUrl, project, stack);
  const active = locks.filter(({ hostname, pid }) => !isDeadLocalProcess({ host: hostname, pid }));
  if (active.length > 0) {
    throw new BackupError(
      [
        `the stack '${stack}' is locked by a run that may still be active:`,
        ...active.map((lock) => `  ${formatLock(lock)}`),
        "Fix: wait until that command ends, then run this one again. If its process no longer exists:",
        ...active.map(({ file }) => `  rclone deletefile ${shellWord(file)}`),
      ].join("\n"),
    );
  }
  for (const lock of locks) {
    log(`removing the lock of a killed run: ${formatLock(lock)}`);
    await bucket
      .remote(path.dirname(lock.file))
      .call("deletefile", path.basename(lock.file))
      .catch((error: unknown) => {
        throw new BackupError(`the lock ${lock.file} cannot be removed:\n${causeOf(error)}`);
      });
  }
}
