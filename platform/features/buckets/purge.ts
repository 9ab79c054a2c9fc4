import type {
  Leftover,
  LeftoverSearch,
  PurgeContext,
} from "../../../cli/backups/leftovers/leftover";
import { waitUntil, waitUntilGone } from "../../../cli/stack/cluster/waits";
import type { Json } from "../../../base/json";
import { bucketOf } from "./access";
import { namespace, serverName } from "./requests";
import { maintenancePod, shellInServer } from "./server";
import { phaseOf } from "../../../cli/stack/cluster/objects";

/** Runs commands of `weed shell`, whose exit code does not show their errors. @returns its output */
type Shell = (context: PurgeContext, command: string) => Promise<string>;

const inNamespace = `/api/v1/namespaces/${namespace}`;

const inServer: Shell = async ({ cluster }, command) => {
  const { code, stdout, stderr } = await cluster.kubectl(shellInServer(command));
  if (code !== 0 || stderr.includes("error:")) throw new Error(`SeaweedFS: ${stderr.trim()}`);
  return stdout;
};

const inTemporaryPod: Shell = async (context, command) => {
  const pod = maintenancePod(command);
  const path = `${inNamespace}/pods/${pod.metadata.name}`;
  const reason = "SeaweedFS needs the node of its volume";
  // A killed run leaves it.
  await context.cluster.remove(path);
  await waitUntilGone(context, path, reason);
  try {
    const body = pod as unknown as Json;
    await context.cluster.ask({ method: "POST", path: `${inNamespace}/pods`, body });
    const phase = async (): Promise<string> => phaseOf(await context.cluster.find(path));
    const hasEnded = async () => ["Succeeded", "Failed"].includes(await phase());
    await waitUntil(context, hasEnded, "the shell of SeaweedFS", `hybrid status; ${reason}`);
    const log = await context.cluster.askText({ method: "GET", path: `${path}/log` });
    if ((await phase()) === "Failed" || log.includes("error:"))
      throw new Error(`SeaweedFS: ${log.trim()}`);
    return log;
  } finally {
    await context.cluster.remove(path);
  }
};

/** SeaweedFS is uninstalled with the last application that has a bucket, and its volume stays. */
async function findBucket(context: PurgeContext): Promise<readonly Leftover[]> {
  const claim = await context.cluster.find(`${inNamespace}/persistentvolumeclaims/${serverName}`);
  if (claim === undefined) return [];
  const server = await context.cluster.find(
    `/apis/apps/v1/namespaces/${namespace}/deployments/${serverName}`,
  );
  const shell = server === undefined ? inTemporaryPod : inServer;
  const bucket = bucketOf(context.name);
  const isListed = (output: string): boolean => new RegExp(`\\s${bucket}\\s+size:`).test(output);
  if (!isListed(await shell(context, "s3.bucket.list"))) return [];
  const deleteBucket = async (): Promise<void> => {
    const output = await shell(context, `s3.bucket.delete -name ${bucket}; s3.bucket.list`);
    if (isListed(output)) throw new Error("SeaweedFS still lists it");
  };
  return [{ what: `bucket ${bucket}`, delete: deleteBucket }];
}

const searches: readonly LeftoverSearch[] = [{ kind: "bucket", find: findBucket }];

export default searches;
