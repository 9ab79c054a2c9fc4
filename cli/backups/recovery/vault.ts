import { backupLabel } from "../../../platform/backups/components/names";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { bucketFolder, trustScript } from "../../../components/shared/uploads/bucketUpload";
import { type Flavor, flavors } from "../../../components/vault/flavors";
import { accountTokenFile, jobDirectories } from "../../../components/vault/initializationJob";
import { initializationCommand } from "../../../components/vault/initializationScript";
import { accounts, vaultClientLabel, vaultNamespace } from "../../../components/vault/names";
import { snapshotSpec } from "../../../components/vault/snapshots";
import { FixableError } from "../../../base/fixableError";
import { shellWord } from "../../../base/shell";
import type { BucketSettings } from "../../../config/sections/bucket";
import type { CronJob, Job, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { placementOf } from "../../../config/model/nodes/placement";
import { unjoinedNodes } from "../../../config/run/restoreRun";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import type { Backup, Log } from "../data/holder";
import { timedFiles } from "../loss/files";
import type { DataContext } from "../loss/loss";
import type { Store } from "../loss/store";
import { Application } from "../../stack/cluster/application";
import { podOfCronJob } from "../../stack/cluster/cronJob";
import { runStep } from "../../stack/cluster/job";
import { isActive, labelOf, nameOf, namespaceOf } from "../../stack/cluster/objects";
import { waitUntil } from "../../stack/cluster/waits";
import { endJobs } from "./hold";

const pods = `/api/v1/namespaces/${vaultNamespace}/pods`;
const byHand =
  "follow docs/runbooks/vault.md#restore-a-snapshot, then run the command with --skip vault";
export const snapshotDirectory = "/snapshot";

/** The request returns before the restore. Its end revokes the token, which the snapshot does not have. */
export const restoreFunctions = (
  binary: string,
): string => `retry() { for attempt in $(seq 150); do "$@" && return; sleep 2; done; echo "$1: no result after 5 minutes"; return 1; }
is_restored() { ${binary} token lookup 2>&1 | grep -q 'Code: 403'; }`;

export const loadCommand = (binary: string): string =>
  `${binary} operator raft snapshot restore -force ${snapshotDirectory}/restored`;

export const downloadScript = (bucket: BucketSettings, file: string): string =>
  `${trustScript(bucket)}rclone copyto ${shellWord(`${bucketFolder(bucket)}/${file}`)} ${snapshotDirectory}/restored`;

const restoreScript = ({ binary, variablePrefix }: Flavor): string => `set -eu
${restoreFunctions(binary)}
log_in() {
  unset ${variablePrefix}_TOKEN
  ${variablePrefix}_TOKEN=$(${binary} write -field=token auth/kubernetes/login role=admin jwt=@${accountTokenFile}) &&
    export ${variablePrefix}_TOKEN
}
replicates() { [ "$(${binary} operator raft autopilot state | grep 'Last Index' | sort -u | wc -l)" = 1 ]; }
retry log_in
${loadCommand(binary)}
retry is_restored
retry log_in
retry replicates
${binary} token revoke -self >/dev/null`;

/** For `runStep`. */
export function templateOf(
  name: string,
  labels: Readonly<Record<string, string>>,
  spec: object,
): CronJob {
  const template = { metadata: { labels }, spec };
  return {
    metadata: { name },
    spec: { jobTemplate: { spec: { activeDeadlineSeconds: 3_600, template } } },
  };
}

async function runPod(
  context: DataContext,
  log: Log,
  title: string,
  spec: object,
  script: string,
): Promise<void> {
  const app = new Application(context, vaultNamespace, log);
  await runStep(app, {
    title,
    template: templateOf("vault-restore", { ...vaultClientLabel, ...backupLabel }, spec),
    script,
    fix: `run the command again, or ${byHand}`,
    givesUp: true,
  });
}

/** Runs the program's job again. It initializes an empty Vault, and gives any Vault today's configuration. */
async function configure(context: DataContext, log: Log): Promise<void> {
  const jobs: readonly Job[] = await context.cluster.findAll(
    `/apis/batch/v1/namespaces/${vaultNamespace}/jobs`,
  );
  const job = jobs.find((candidate) => nameOf(candidate).startsWith("vault-initialization-"));
  if (job === undefined) throw new FixableError("Vault has no initialization job", byHand);
  const script = `exec ${initializationCommand({ directories: jobDirectories }).join(" ")}`;
  await runPod(context, log, "configuring Vault", job.spec?.template?.spec ?? {}, script);
}

/** The pod of a snapshot in reverse: rclone downloads, and the administrator restores. */
export function restorePod(
  flavor: Flavor,
  settings: Settings,
  bucket: NonNullable<Settings["vault"]["snapshots"]>,
  file: string,
): NonNullable<Pod["spec"]> {
  const cronJob = {
    spec: snapshotSpec(flavor, bucket, placementOf(settings)),
  } as unknown as CronJob;
  const { spec = {} } = podOfCronJob(cronJob);
  return {
    ...spec,
    serviceAccountName: accounts.admin,
    initContainers: (spec.containers ?? []).map((container) => ({
      ...container,
      name: "download",
      command: ["/bin/sh", "-c", downloadScript(bucket, file)],
    })),
    containers: (spec.initContainers ?? []).map((container) => ({ ...container, name: "restore" })),
  };
}

const serversOf = async (context: DataContext): Promise<readonly Pod[]> =>
  (await context.cluster.findAll(pods)).filter((pod) => labelOf(pod, "component") === "server");

async function awaitServers(context: DataContext, log: Log): Promise<void> {
  const { quorum } = topologyOf(context.settings);
  const count = quorum.filter(({ name }) => !unjoinedNodes().includes(name)).length;
  const areReady = async (): Promise<boolean> =>
    (await serversOf(context)).filter((pod) => isActive(pod) && isReady(pod)).length === count;
  log("waiting for its pods …");
  await waitUntil(context, areReady, "Vault to become ready", "docs/runbooks/vault.md");
}

async function restore(context: DataContext, { id }: Backup, log: Log): Promise<void> {
  const { settings } = context;
  const { snapshots, unseal } = settings.vault;
  if (unseal.by === "shamir") throw new FixableError("Vault needs its key holders", byHand);
  if (snapshots === undefined)
    throw new FixableError("Vault has no bucket", "set hybrid:backup again");
  const flavor = flavors[settings.vault.flavor];
  await endJobs(context, vaultNamespace);
  // In a new cluster, the program has initialized Vault.
  if (!(await serversOf(context)).some(isReady)) await configure(context, log);
  await awaitServers(context, log);
  await runPod(
    context,
    log,
    `restoring ${id}`,
    restorePod(flavor, settings, snapshots, id),
    restoreScript(flavor),
  );
  // Each server holds keys of the empty Vault, and a restarted pod rejects one that keeps them.
  await Promise.all(
    (await serversOf(context)).map((pod) => context.cluster.remove(`${pods}/${nameOf(pod)}`)),
  );
  await awaitServers(context, log);
  // HashiCorp Vault accepts this login only while its provider answers, which can be an application that waits.
  if (flavor.name === "openbao" || settings.vault.oidc === undefined) await configure(context, log);
}

export const vaultStore: Store = {
  name: "vault",
  title: "Vault",
  users: [],
  needsOnlyMajority: true,
  job: `${vaultNamespace}/vault-snapshot`,
  owns: (claim) => namespaceOf(claim) === vaultNamespace,
  list: (context) => timedFiles(context, context.settings.vault.snapshots, ".snap"),
  // These objects would generate new values, and copy them to the pods.
  defers: ({ kind }) => ["ExternalSecret", "PushSecret", "SecretProviderClass"].includes(kind),
  restore,
  reset: configure,
};
