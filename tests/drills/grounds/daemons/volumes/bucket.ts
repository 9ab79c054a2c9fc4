import { createServer, type TlsOptions } from "node:tls";
import { clientCredentials } from "../../../../../platform/backups/components/credentials";
import { repositoryPath, verifyRunsOf } from "../../../../../platform/backups/model/server";
import { attempt } from "../command";
import { programOf } from "../prerequisites";
import { DrillBucket } from "../../cluster/bucket";
import { password } from "../../secrets";
import { relay } from "../relay";
import { resticProgram } from "./kubelet";

export const bucketHost = "s3.example.net";
export const appBackups = { bucket: "drill", endpoint: `https://${bucketHost}/` };
export const bucketPort = 9440;
/** For the process of a drill. */
export const plainEndpoint = `http://127.0.0.1:${bucketPort}`;
const url = `${plainEndpoint}/drill`;

/** Starts an S3 server, with TLS for the pods at `address`. @param port of a proxy between the two */
export async function startBucket(
  tls: TlsOptions,
  address = "127.0.0.1",
  port = bucketPort,
): Promise<void> {
  await new DrillBucket(`127.0.0.1:${bucketPort}`).started();
  createServer(tls, (client) => {
    relay(client, port, "127.0.0.1");
  }).listen(443, address);
}

/** The repository of an application in the bucket. */
export const folderOf = (app: string): string => repositoryPath({ prefix: "apps" }, app);

/** Writes an object. With `time`, as if the backup server had received it then. */
export async function putObject(key: string, body: Buffer | string, time?: Date): Promise<void> {
  const headers = time ? { "x-amz-meta-mtime": String(Math.floor(time.getTime() / 1_000)) } : {};
  await fetch(`${url}/${key}`, { method: "PUT", body, headers });
}

export async function deleteObject(key: string): Promise<void> {
  await fetch(`${url}/${key}`, { method: "DELETE" });
}

/** Keys, contents and times of the objects of an application, largest first. */
export async function storedObjects(app: string, folder = folderOf(app)) {
  const list = await (await fetch(`${url}?prefix=${folder}/`)).text();
  const objects = (list.match(/(?<=<Key>)[^<]+/g) ?? []).map(async (key) => {
    const response = await fetch(`${url}/${key}`);
    const seconds = Number(response.headers.get("x-amz-meta-mtime"));
    const time = seconds > 0 ? new Date(seconds * 1_000) : undefined;
    return { key, content: Buffer.from(await response.arrayBuffer()), time };
  });
  return (await Promise.all(objects)).toSorted((a, b) => b.content.length - a.content.length);
}

export async function flipBitOf(object: { key: string; content: Buffer }): Promise<void> {
  const content = Buffer.from(object.content);
  const middle = content.length >> 1;
  content.writeUInt8(content.readUInt8(middle) ^ 1, middle);
  await putObject(object.key, content);
}

/** Flips one bit of the largest object in a folder of a repository. @returns the part in which the maintenance reads it */
export async function flipBit(app: string, folder = "data"): Promise<number> {
  const [largest] = await storedObjects(app, `${folderOf(app)}/${folder}`);
  if (largest === undefined) throw new Error(`${app}: has no backup`);
  await flipBitOf(largest);
  return (Number.parseInt(largest.key.slice(-64, -62), 16) % verifyRunsOf({})) + 1;
}

/** Runs restic on the repository of an application, outside the cluster. */
export const restic = (app: string, ...args: readonly string[]): Promise<string> =>
  resticIn(folderOf(app), clientCredentials(password, app).password, ...args);

export async function resticIn(
  folder: string,
  secret: string,
  ...args: readonly string[]
): Promise<string> {
  const env = {
    RESTIC_REPOSITORY: `s3:${url}/${folder}`,
    RESTIC_PASSWORD: secret,
    AWS_ACCESS_KEY_ID: password,
    AWS_SECRET_ACCESS_KEY: password,
  };
  const result = await attempt(programOf(resticProgram), ["--no-cache", ...args], "", { env });
  if (result.code !== 0) throw new Error(`restic ${args.join(" ")}: ${result.stderr}`);
  return result.stdout;
}

const daysAgo = (days: number): Date => new Date(Date.now() - days * 86_400_000);

/** Adds a snapshot with the tag `age-<dated>`, which was uploaded `stored` days ago. */
export async function addSnapshot(
  app: string,
  dated: number,
  stored = dated,
  host = "app",
): Promise<void> {
  const time = daysAgo(dated).toISOString().slice(0, 19).replace("T", " ");
  const options = [`--host=${host}`, `--time=${time}`, `--tag=age-${dated}`];
  const output = await restic(app, "backup", ...options, "/etc/hosts");
  const [, id = "none"] = /snapshot (\w+) saved/.exec(output) ?? [];
  for (const { key, content } of await storedObjects(app, `${folderOf(app)}/snapshots`)) {
    if (key.includes(`/${id}`)) await putObject(key, content, daysAgo(stored));
  }
}
