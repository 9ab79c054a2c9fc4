import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { run, waitFor } from "../../grounds/daemons/command";
import { programOf, searchPath } from "../../grounds/daemons/prerequisites";
import { iamConfig, identityOf, keeperName } from "../../../../platform/features/buckets/access";
import { serverPods } from "../../../../platform/features/buckets/requests";
import { serverObjects } from "../../../../platform/features/buckets/server";

/** The root directory of the pod. `/run` is the drill's own. */
const directory = "/run/seaweedfs";
const [disk, volume, log] = [`${directory}/disk`, `${directory}/data`, `${directory}/log`];

export const url = `http://127.0.0.1:${serverPods.port}`;
export const key = "drill".repeat(8);

const containers = serverObjects({
  site: "home",
  sizeGiB: 2,
  storageClass: "proxmox",
  memoryMiB: 192,
  buckets: ["app-wiki"],
  quotas: [{ prefix: "alice", sizeGiB: 1 }],
}).flatMap((one) => objectsAt(one as JsonObject, "spec", "template", "spec", "containers"));

export async function prepare(): Promise<void> {
  for (const one of ["bin", "data", "etc/s3", "tmp", "var/run/keeper"])
    mkdirSync(`${directory}/${one}`, { recursive: true });
  // The pod's own /tmp hides a checkout below /tmp.
  copyFileSync(programOf("weed"), `${directory}/bin/weed`);
  const identities = [identityOf("drill", key, key), identityOf(keeperName, keeperName, key)];
  const files = {
    "etc/s3/identities.json": JSON.stringify({ identities }),
    "etc/s3/iam.json": JSON.stringify(iamConfig([{ namespace: "drill", buckets: "*" }], undefined)),
    // As in the image.
    "filer.toml": `[leveldb2]\nenabled = true\ndir = "${volume}/filerldb2"\n`,
  };
  for (const [file, text] of Object.entries(files)) writeFileSync(`${directory}/${file}`, text);
  await run("mkfs.ext4", [disk, "2G"]);
}

/** The variables with which a pod finds the API server. */
const apiServer: Record<string, string> = {};

/** Gives the keeper its account, as the kubelet does. */
export function mountAccount(
  server: URL,
  files: Readonly<Record<"token" | "ca.crt", string>>,
): void {
  apiServer["KUBERNETES_SERVICE_HOST"] = server.hostname;
  apiServer["KUBERNETES_SERVICE_PORT"] = server.port;
  for (const [file, text] of Object.entries(files))
    writeFileSync(`${directory}/var/run/keeper/${file}`, text);
}

function start(container: JsonObject, output: number) {
  const command = (container["command"] as string[]).map((one) =>
    one.replaceAll(/\/(data|etc\/s3|var\/run\/keeper)\b/g, `${directory}$&`),
  );
  const variables = objectsAt(container, "env").map(
    (one) => [textAt(one, "name"), textAt(one, "value") || key] as const,
  );
  const env = {
    ...Object.fromEntries(variables),
    ...apiServer,
    PATH: `${directory}/bin:${searchPath}`,
  };
  // The server has its sockets in /tmp.
  const withTmp = ["--mount", "sh", "-c", 'mount --bind tmp /tmp && exec "$@"', "sh"];
  return spawn("unshare", [...withTmp, ...command], {
    cwd: directory,
    env,
    detached: true,
    stdio: ["ignore", output, output],
  });
}

/** Starts the rendered containers as processes. @returns a function that cuts their power */
export async function boot(): Promise<() => Promise<void>> {
  await run("mount", ["-o", "loop", disk, volume]);
  rmSync(`${directory}/tmp/ready`, { force: true });
  const output = openSync(log, "w");
  const children = containers.map((container) => start(container, output));
  const text = (): string => readFileSync(log, "utf8");
  const isReady = async (): Promise<boolean> =>
    existsSync(`${directory}/tmp/ready`) &&
    text().includes("-readOnly=false") &&
    (await fetch(`${url}/healthz`)).ok;
  await waitFor(isReady, () => `SeaweedFS does not start:\n${text().slice(-4_000)}`);
  return async () => {
    // The file system discards all that is not on its disk yet.
    await run("xfs_io", ["-x", "-c", "shutdown", volume]);
    for (const child of children) {
      if (child.pid === undefined || child.exitCode !== null) continue;
      process.kill(-child.pid, "SIGKILL");
      await once(child, "exit");
    }
    await run("umount", [volume]);
  };
}
