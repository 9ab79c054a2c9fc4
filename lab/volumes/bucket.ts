import { spawn } from "node:child_process";
import { connect } from "node:net";
import { pipeline } from "node:stream";
import { createServer, type TlsOptions } from "node:tls";
import { attempt, waitFor } from "../daemons/command";
import { programOf } from "../daemons/prerequisites";
import { password } from "../daemons/renderedApp";
import { resticProgram } from "./kubelet";

export const bucketHost = "s3.example.net";
export const appBackups = { bucket: "drill", endpoint: `https://${bucketHost}/` };
const port = 9440;
/** For the process of a drill. */
export const plainEndpoint = `http://127.0.0.1:${port}`;
const url = `${plainEndpoint}/drill`;

/** Starts an S3 server, with TLS for the pods at `address`. */
export async function startBucket(tls: TlsOptions, address = "127.0.0.1"): Promise<void> {
  const args = ["-host", `127.0.0.1:${port}`, "-initialbucket", "drill", "-backend", "memory"];
  spawn(programOf("gofakes3"), args, { stdio: "ignore" });
  createServer(tls, (client) => {
    pipeline(client, connect(port, "127.0.0.1"), client, () => undefined);
  }).listen(443, address);
  await waitFor(
    async () => (await fetch(url)).ok,
    () => "the S3 server does not start",
  );
}

/** Keys and contents of the objects of an application, largest first. */
export async function storedObjects(app: string) {
  const list = await (await fetch(`${url}?prefix=apps/${app}/`)).text();
  const objects = (list.match(/(?<=<Key>)[^<]+/g) ?? []).map(async (key) => ({
    key,
    content: Buffer.from(await (await fetch(`${url}/${key}`)).arrayBuffer()),
  }));
  return (await Promise.all(objects)).toSorted((a, b) => b.content.length - a.content.length);
}

/** Flips one bit of the largest object. @returns the part of seven in which restic reads it */
export async function flipBit(app: string): Promise<number> {
  const [largest] = await storedObjects(app);
  if (largest === undefined) throw new Error(`${app}: has no backup`);
  const { key, content } = largest;
  const middle = content.length >> 1;
  content.writeUInt8(content.readUInt8(middle) ^ 1, middle);
  await fetch(`${url}/${key}`, { method: "PUT", body: content });
  return (Number.parseInt(key.slice(-64, -62), 16) % 7) + 1;
}

/** Runs restic on the repository of an application, outside the cluster. */
export async function restic(app: string, ...args: readonly string[]): Promise<string> {
  const env = {
    RESTIC_REPOSITORY: `s3:${url}/apps/${app}`,
    RESTIC_PASSWORD: password,
    AWS_ACCESS_KEY_ID: password,
    AWS_SECRET_ACCESS_KEY: password,
  };
  const result = await attempt(programOf(resticProgram), ["--no-cache", ...args], "", { env });
  if (result.code !== 0) throw new Error(`restic ${args.join(" ")}: ${result.stderr}`);
  return result.stdout;
}
