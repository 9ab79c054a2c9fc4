import { spawn } from "node:child_process";
import { mkdirSync, openSync, writeFileSync } from "node:fs";
import { attempt, waitFor } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";
import { drillAddress } from "../../grounds/realNode/network";

/* The bucket of the backups: SeaweedFS outside the cluster, by plain HTTP at a private address, as on a NAS. */

const port = 9000;
export const endpoint = `http://${drillAddress}:${port}`;
export const bucketName = "backups";
/** The id of its access key, and the secret. */
export const bucketKey = "drill".repeat(4);

export interface Access {
  readonly endpoint: string;
  readonly id: string;
  readonly secret: string;
}

/** A signed request. @returns the body @throws Error if it is refused */
export async function s3(
  { endpoint: url, id, secret }: Access,
  method: string,
  path: string,
  body?: string,
  ...headers: readonly string[]
): Promise<string> {
  const args = [
    ["-fsS", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", `${id}:${secret}`],
    ["x-amz-content-sha256: UNSIGNED-PAYLOAD", ...headers].flatMap((header) => ["-H", header]),
    body === undefined ? [] : ["--data-binary", "@-"],
  ];
  const result = await attempt("curl", [...args.flat(), "-X", method, url + path], body);
  if (result.code !== 0) throw new Error(`${method} ${path}: ${result.stderr}`);
  return result.stdout;
}

export async function startS3Server(): Promise<void> {
  const directory = "/run/s3";
  for (const one of ["data", "tmp"]) mkdirSync(`${directory}/${one}`, { recursive: true });
  const credentials = [{ accessKey: bucketKey, secretKey: bucketKey }];
  const identities = [{ name: "drill", credentials, actions: ["Admin"] }];
  writeFileSync(`${directory}/identities.json`, JSON.stringify({ identities }));
  const flags = [
    "-dir=data -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=256",
    "-volume.max=20 -volume.minFreeSpace=1MiB -s3 -s3.iam=false -s3.config=identities.json",
    `-s3.ip.bind=${drillAddress} -s3.port=${port} -s3.port.iceberg=0 -s3.port.lance=0`,
  ].flatMap((line) => line.split(" "));
  // It has its sockets in /tmp, where the program itself can be.
  const script =
    'cp "$0" weed && mount --bind tmp /tmp && exec ./weed -logtostderr=true server "$@"';
  const log = openSync(`${directory}/log`, "w");
  spawn("unshare", ["--mount", "sh", "-c", script, programOf("weed"), ...flags], {
    cwd: directory,
    stdio: ["ignore", log, log],
  });
  const access = { endpoint, id: bucketKey, secret: bucketKey };
  await waitFor(
    () => s3(access, "PUT", `/${bucketName}`, "").then(() => true),
    () => "the S3 server does not start",
  );
}
