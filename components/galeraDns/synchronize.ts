import { randomBytes } from "node:crypto";
import { gzipSync } from "node:zlib";
import { FixableError } from "../../base/fixableError";
import { type Json, type JsonObject, objectsAt } from "../../base/json";
import type { Job, Pod } from "../../base/kubernetes/kinds/builtIn";
import type { HttpRoute } from "../../base/kubernetes/kinds/gatewayApi";
import type { KubernetesObject } from "../../base/kubernetes/kinds/live";
import type { ClusterRRset, PowerDnsObject } from "../../base/kubernetes/kinds/powerDnsOperator";
import { scriptFile } from "../../base/kubernetes/scriptFile";
import { fullReason, NotYet, poll } from "../../base/wait";
import { isAddress } from "../../config/model/cluster/hostnames";
import { placementOf } from "../../config/model/nodes/placement";
import { planZones } from "../../config/model/dns/plan";
import type { Settings } from "../../config/sections/settings";
import {
  ApiError,
  type Call,
  type Connection,
  ignoreNotFound,
} from "../shared/kubernetes/connection";
import {
  findObject,
  isLostRequest,
  untilAnswered,
  writeOnce,
} from "../shared/kubernetes/lostRequests";
import { dnsNamespace } from "./names";
import { recordObjectName, zoneApiVersion } from "./zoneObjects";
import { apiJobSpec, zonesUrl } from "./zoneSigning";
import { nameOf } from "../shared/kubernetes/objectName";

/*
 * powerdns-operator writes each record set alone and once, and reports no reason for a failure. It cannot replace a
 * record of another type, zone or writer. A Job does that, because only pods reach the PowerDNS API.
 */

type Api = Pick<Connection, "ask">;
export type ZoneSettings = Pick<Settings, "dns"> & Partial<Pick<Settings, "cluster" | "nodes">>;

/** The input of `synchronize.py`. Names have a trailing dot. */
interface Task {
  readonly zones: readonly string[];
  /** The owner ID of ExternalDNS. */
  readonly owner: string;
  /** Names whose route stays. Only a static address or CNAME replaces its record. */
  readonly routes: readonly string[];
  /** Specs of the wanted objects, each with its `zone`. */
  readonly records: readonly JsonObject[];
  /** The same for those that Pulumi will delete, and for the former zone of those that have moved. */
  readonly obsolete: readonly JsonObject[];
  /** The former and the new record set of each route. */
  readonly retarget?: readonly JsonObject[];
}

export const zonesPath = `/apis/${zoneApiVersion}/clusterzones`;
export const recordsPath = `/apis/${zoneApiVersion}/clusterrrsets`;
export const hasFailed = (object: PowerDnsObject): boolean => syncStatus(object) === "Failed";

const jobsPath = `/apis/batch/v1/namespaces/${dnsNamespace}/jobs`;
const timeoutSeconds = 600;
const runbook = "docs/runbooks/dns-database.md#a-record-is-not-served";
const operatorLog = `kubectl -n ${dnsNamespace} logs deploy/powerdns-operator`;

/** Its cause can have several lines, so the fix has a line of its own. */
class UnwrittenRecordsError extends FixableError {
  public override readonly problem: string;
  public override readonly fix: string;

  public constructor(cause: string) {
    const problem = `dns.zones: not all records are written:\n${cause}`;
    const fix = `correct the cause (${runbook}), and run 'hybrid up'`;
    super(`${problem}\nFix: ${fix}`);
    this.problem = problem;
    this.fix = fix;
  }
}

const syncStatus = (object: PowerDnsObject): string => object.status?.syncStatus ?? "";
const isObserved = (object: PowerDnsObject): boolean =>
  ["Succeeded", "Failed"].includes(syncStatus(object)) &&
  (object.status?.observedGeneration ?? 0) === (object.metadata?.generation ?? 0);

const zoneOf = (record: ClusterRRset): string => record.spec?.zoneRef?.name ?? "";
/** The operator makes a zone the owner of its records, and then rejects another zone. */
const formerZoneOf = (record: ClusterRRset): string | undefined =>
  (record.metadata?.ownerReferences ?? [])
    .filter(({ kind }) => kind === "ClusterZone")
    .map(({ name = "" }) => name)
    .find((name) => name !== zoneOf(record));

const mergePatch = (path: string, body: Json): Call => ({
  method: "PATCH",
  path,
  body,
  contentType: "application/merge-patch+json",
});

/** The operator then compares the object with PowerDNS, also after a failure. Only a changed value wakes it. */
async function resetStatus(api: Api, list: string, object: PowerDnsObject): Promise<void> {
  const path = `${list}/${nameOf(object)}`;
  const status = { syncStatus: syncStatus(object) === "" ? "Pending" : null };
  // The operator may have answered a lost reset already. A second one only lets it compare again.
  const lacksReset = async (): Promise<boolean> => {
    const live: PowerDnsObject | undefined = await findObject(api, path);
    return live !== undefined && syncStatus(live) !== (status.syncStatus ?? "");
  };
  await writeOnce(api, mergePatch(`${path}/status`, { status }), lacksReset).catch(ignoreNotFound);
}

async function releaseFromFormerZone(api: Api, record: ClusterRRset): Promise<void> {
  const path = `${recordsPath}/${nameOf(record)}`;
  const hasFormerZone = async (): Promise<boolean> => {
    const live: ClusterRRset | undefined = await findObject(api, path);
    return live !== undefined && formerZoneOf(live) !== undefined;
  };
  const patch = mergePatch(path, { metadata: { ownerReferences: null } });
  await writeOnce(api, patch, hasFormerZone).catch(ignoreNotFound);
}

/** Lists objects until none is pending. The API server may be down for a while. */
function listSettled<Kind extends KubernetesObject>(
  api: Api,
  path: string,
  isPending: (object: Kind) => boolean,
  { fix = `find the cause with: ${operatorLog}`, seconds = timeoutSeconds } = {},
): Promise<readonly Kind[]> {
  const look = async (): Promise<readonly Kind[] | NotYet> => {
    const objects = objectsAt(await api.ask({ method: "GET", path }), "items") as Kind[];
    const pending = objects.filter(isPending).map(nameOf).join(", ");
    return pending === "" ? objects : new NotYet(pending);
  };
  return poll(look, {
    seconds,
    pollSeconds: 0.5,
    tolerates: isLostRequest,
    onTimeout: (pending) => {
      throw new FixableError(`dns.zones: not done after ${seconds} s: ${fullReason(pending)}`, fix);
    },
  });
}

async function createJob(api: Api, name: string, spec: object): Promise<void> {
  const body = { metadata: { name }, spec } as Json;
  const isMissing = async (): Promise<boolean> => !(await findObject(api, `${jobsPath}/${name}`));
  try {
    await writeOnce(api, { method: "POST", path: jobsPath, body }, isMissing);
  } catch (error) {
    // The name is random, so the Job is that of a lost request which has arrived late.
    if (!(error instanceof ApiError && error.reason === "AlreadyExists")) throw error;
  }
}

async function deleteJob(api: Api, name: string): Promise<void> {
  const path = `${jobsPath}/${name}`;
  const exists = async (): Promise<boolean> => (await findObject(api, path)) !== undefined;
  const query = { propagationPolicy: "Background" };
  await writeOnce(api, { method: "DELETE", path, query }, exists).catch(ignoreNotFound);
}

async function terminationMessageOf(api: Api, jobName: string): Promise<string> {
  const path = `/api/v1/namespaces/${dnsNamespace}/pods`;
  const query = { labelSelector: `job-name=${jobName}` };
  const list = await untilAnswered(() => api.ask({ method: "GET", path, query }));
  const [pod]: readonly Pod[] = objectsAt(list, "items");
  return pod?.status?.containerStatuses?.[0]?.state?.terminated?.message?.trim() ?? "";
}

/** @returns why the Job has failed; empty after a success */
async function runJob(api: Api, settings: ZoneSettings, task: Task): Promise<string> {
  const name = `zones-${randomBytes(4).toString("hex")}`;
  // etcd limits an object to 1.5 MiB, and Linux an argument to 128 KiB.
  const packed = gzipSync(JSON.stringify(task)).toString("base64");
  const parts = packed.match(/.{1,100000}/g) ?? [];
  const spec = {
    ...apiJobSpec(settings.dns.versions.powerDns, placementOf(settings), {
      name: "zones",
      command: ["python3", "-c", scriptFile(__dirname, "synchronize.py"), ...parts],
      env: [{ name: "ZONES_URL", value: zonesUrl }],
      terminationMessagePolicy: "FallbackToLogsOnError",
    }),
    backoffLimit: 0,
    activeDeadlineSeconds: timeoutSeconds - 60,
    ttlSecondsAfterFinished: timeoutSeconds,
  };
  const runs = (job: Job): boolean =>
    nameOf(job).startsWith("zones-") && !job.status?.succeeded && !job.status?.failed;
  const isOwn = (job: Job): boolean => nameOf(job) === name;
  const fix = `kubectl -n ${dnsNamespace} describe jobs,pods -l job-name`;
  // The Job of another or of a killed deployment has older records.
  await listSettled(api, jobsPath, runs, { fix });
  await createJob(api, name, spec);
  const jobs = await listSettled(api, jobsPath, (job: Job) => isOwn(job) && runs(job), { fix });
  const message = await terminationMessageOf(api, name);
  await deleteJob(api, name);
  if (jobs.find(isOwn)?.status?.succeeded) return "";
  return message || "the pod of the Job did not start, or was lost";
}

/** The host names of routes from Git, Helm and tenants. The preview checks those of the stack file. */
async function otherRoutes(api: Api): Promise<readonly string[]> {
  const list = await findObject(api, "/apis/gateway.networking.k8s.io/v1/httproutes");
  const routes: readonly HttpRoute[] = objectsAt(list, "items");
  const isOfPulumi = ({ metadata }: HttpRoute): boolean =>
    (metadata?.managedFields ?? []).some(({ manager }) => manager?.startsWith("pulumi-kubernetes"));
  return routes
    .filter((route) => !isOfPulumi(route))
    .flatMap((route) => route.spec?.hostnames ?? [])
    .map((name) => `${name}.`);
}

/** A line for each failed zone, and the output of a failed Job. Without these, a line for each failed record. */
function causeOf(
  failedZones: readonly PowerDnsObject[],
  jobFailure: string,
  failedRecords: readonly ClusterRRset[],
): string {
  const zoneLines = failedZones.map(
    (zone) => `${nameOf(zone)}: ${zone.status?.conditions?.[0]?.message ?? ""}`,
  );
  const recordLines = failedRecords.map((record) => `ClusterRRset ${nameOf(record)} has failed`);
  return [...zoneLines, jobFailure].join("\n").trim() || recordLines.join("\n");
}

/** What ExternalDNS writes for the targets of the Gateway. */
export const routeRecord = (targets: readonly string[]) =>
  targets.every(isAddress)
    ? { type: "A", values: targets.toSorted() }
    : { type: "CNAME", values: targets.map((name) => `${name}.`) };

/**
 * Makes PowerDNS serve the deployed zones and records of the settings, and retries every failed object.
 *
 * @throws Error with each refusal of PowerDNS, after it has written the other names
 */
export async function synchronizeZones(
  cluster: Api,
  settings: ZoneSettings,
  { signal, ...extra }: Pick<Task, "retarget"> & { readonly signal?: AbortSignal } = {},
): Promise<void> {
  const api: Api = {
    ask: async (call) => {
      signal?.throwIfAborted();
      return cluster.ask(call);
    },
  };
  const plans = planZones(settings.dns);
  const isPlanned = (zone: PowerDnsObject): boolean =>
    plans.some(({ name }) => name === nameOf(zone));
  for (const zone of await listSettled<PowerDnsObject>(api, zonesPath, () => false))
    await resetStatus(api, zonesPath, zone);
  const common = { owner: settings.dns.externalDns.ownerId, routes: await otherRoutes(api) };
  const isUnobserved = (zone: PowerDnsObject): boolean => isPlanned(zone) && !isObserved(zone);
  const zones = await listSettled(api, zonesPath, isUnobserved, { seconds: 120 }).then(
    (all) => all.filter(isPlanned),
    async (error: unknown) => {
      // The operator reports nothing while the PowerDNS API fails. The Job has its response.
      const task = { zones: plans.map(({ name }) => `${name}.`), records: [], obsolete: [] };
      const cause = await runJob(api, settings, { ...common, ...task });
      throw cause === "" ? error : new UnwrittenRecordsError(cause);
    },
  );

  const names = new Set(
    plans.flatMap(({ glue, recordSets }) => [
      ...glue.map(({ name }) => recordObjectName(name, "A")),
      ...recordSets.map(({ name, type }) => recordObjectName(name, type)),
    ]),
  );
  const isWanted = (record: ClusterRRset): boolean => names.has(nameOf(record));
  const isOfProgram = (record: ClusterRRset): boolean =>
    nameOf(record) === recordObjectName(record.spec?.name ?? "", record.spec?.type ?? "");
  const isObsolete = (record: ClusterRRset): boolean =>
    isOfProgram(record) && (!isWanted(record) || Boolean(formerZoneOf(record)));
  const isPending = (record: ClusterRRset): boolean =>
    isWanted(record) && !isObserved(record) && !formerZoneOf(record);
  const needsReset = (record: ClusterRRset): boolean =>
    !isWanted(record) || !isObserved(record) || hasFailed(record);
  const inZone = (record: ClusterRRset, zone: string): JsonObject => ({
    ...record.spec,
    zone: `${zone}.`,
  });
  // Two writers of one record set can leave its values twice.
  const records = await listSettled(api, recordsPath, isPending);
  const jobFailure = await runJob(api, settings, {
    zones: zones.filter((zone) => !hasFailed(zone)).map((zone) => `${nameOf(zone)}.`),
    ...common,
    records: records.filter(isWanted).map((record) => inZone(record, zoneOf(record))),
    obsolete: records
      .filter(isObsolete)
      .map((record) => inZone(record, formerZoneOf(record) ?? zoneOf(record))),
    ...extra,
  });

  for (const record of records.filter(needsReset)) {
    // After a failure, the next Job still needs the former zone.
    if (formerZoneOf(record) && jobFailure === "") await releaseFromFormerZone(api, record);
    await resetStatus(api, recordsPath, record);
  }
  const retried = await listSettled(api, recordsPath, isPending);
  const failedRecords = retried.filter(isWanted).filter(hasFailed);
  const cause = causeOf(zones.filter(hasFailed), jobFailure, failedRecords);
  if (cause !== "") throw new UnwrittenRecordsError(cause);
}
