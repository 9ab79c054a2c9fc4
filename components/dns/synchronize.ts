import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../config/base/json";
import { scriptFile } from "../../config/base/kubernetes/scriptFile";
import { isAddress } from "../../config/model/cluster/hostnames";
import { placementOf } from "../../config/model/nodes/placement";
import { planZones } from "../../config/model/dns/plan";
import type { Settings } from "../../config/sections/settings";
import {
  ApiError,
  type Call,
  type Connection,
  isNotFound,
  UnreachableError,
} from "../kubernetes/connection";
import { dnsNamespace } from "./names";
import { recordObjectName, zoneApiVersion } from "./zoneObjects";
import { apiJobSpec, zonesUrl } from "./zoneSigning";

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
export const hasFailed = (object: Json): boolean => syncStatus(object) === "Failed";

const timeoutSeconds = 600;
const runbook = "docs/runbooks/dns-zones.md#a-record-is-not-served";
const operatorLog = `kubectl -n ${dnsNamespace} logs deploy/powerdns-operator`;

const failureOf = (cause: string): Error =>
  new Error(
    `dns.zones: not all records are written:\n${cause}\nFix: correct the cause (${runbook}), and run 'hybrid up'`,
  );

const nameOf = (object: Json): string => textAt(object, "metadata", "name");
const syncStatus = (object: Json): string => textAt(object, "status", "syncStatus");
const isObserved = (object: Json): boolean =>
  ["Succeeded", "Failed"].includes(syncStatus(object)) &&
  numberAt(object, "status", "observedGeneration") === numberAt(object, "metadata", "generation");

const zoneOf = (record: Json): string => textAt(record, "spec", "zoneRef", "name");
/** The operator makes a zone the owner of its records, and then rejects another zone. */
const formerZoneOf = (record: Json): string | undefined =>
  objectsAt(record, "metadata", "ownerReferences")
    .filter(({ kind }) => kind === "ClusterZone")
    .map((owner) => textAt(owner, "name"))
    .find((name) => name !== zoneOf(record));

const send = (api: Api, call: Call): Promise<unknown> =>
  api.ask({ ...call, contentType: "application/merge-patch+json" }).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });

/** The operator then compares the object with PowerDNS, also after a failure. Only a changed value wakes it. */
function resetStatus(api: Api, list: string, object: Json): Promise<unknown> {
  const status = { syncStatus: syncStatus(object) === "" ? "Pending" : null };
  return send(api, { method: "PATCH", path: `${list}/${nameOf(object)}/status`, body: { status } });
}

/** Lists objects until none is pending. The API server may be down for a while. */
async function listSettled(
  api: Api,
  path: string,
  isPending: (object: Json) => boolean,
  { fix = `find the cause with: ${operatorLog}`, seconds = timeoutSeconds } = {},
): Promise<readonly JsonObject[]> {
  for (const deadline = Date.now() + seconds * 1_000; ;) {
    const list = await api.ask({ method: "GET", path }).then(
      (one) => objectsAt(one, "items"),
      (error: unknown) => {
        if (error instanceof UnreachableError || (error instanceof ApiError && error.status >= 500))
          return error.message;
        throw error;
      },
    );
    const pending = typeof list === "string" ? list : list.filter(isPending).map(nameOf).join(", ");
    if (typeof list !== "string" && pending === "") return list;
    if (Date.now() > deadline)
      throw new Error(`dns.zones: not done after ${seconds} s: ${pending}. Fix: ${fix}`);
    await sleep(500);
  }
}

/** @returns why the Job has failed; empty after a success */
async function runJob(api: Api, settings: ZoneSettings, task: Task): Promise<string> {
  const name = `zones-${randomBytes(4).toString("hex")}`;
  const jobs = `/apis/batch/v1/namespaces/${dnsNamespace}/jobs`;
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
  const count = (job: Json, key: string): number => numberAt(job, "status", key);
  const runs = (job: Json): boolean =>
    nameOf(job).startsWith("zones-") && !count(job, "succeeded") && !count(job, "failed");
  const fix = `kubectl -n ${dnsNamespace} describe jobs,pods -l job-name`;
  // The Job of another or of a killed deployment has older records.
  await listSettled(api, jobs, runs, { fix });
  const body = { metadata: { name }, spec } as unknown as Json;
  await api.ask({ method: "POST", path: jobs, body });
  const ended = await listSettled(api, jobs, (job) => nameOf(job) === name && runs(job), { fix });
  const pods = await api.ask({
    method: "GET",
    path: `/api/v1/namespaces/${dnsNamespace}/pods`,
    query: { labelSelector: `job-name=${name}` },
  });
  const query = { propagationPolicy: "Background" };
  await send(api, { method: "DELETE", path: `${jobs}/${name}`, query });
  if (ended.some((job) => nameOf(job) === name && count(job, "succeeded"))) return "";
  const [container] = objectsAt(objectsAt(pods, "items")[0], "status", "containerStatuses");
  const message = textAt(container, "state", "terminated", "message").trim();
  return message || "the pod of the Job did not start, or was lost";
}

/** The host names of routes from Git, Helm and tenants. The preview checks those of the stack file. */
async function otherRoutes(api: Api): Promise<readonly string[]> {
  const path = "/apis/gateway.networking.k8s.io/v1/httproutes";
  const isOfPulumi = (route: Json): boolean =>
    objectsAt(route, "metadata", "managedFields").some((one) =>
      textAt(one, "manager").startsWith("pulumi-kubernetes"),
    );
  return objectsAt((await send(api, { method: "GET", path })) as Json, "items")
    .filter((route) => !isOfPulumi(route))
    .flatMap((route) => (valueAt(route, "spec", "hostnames") ?? []) as readonly string[])
    .map((name) => `${name}.`);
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
  const isPlanned = (zone: Json): boolean => plans.some(({ name }) => name === nameOf(zone));
  for (const zone of await listSettled(api, zonesPath, () => false))
    await resetStatus(api, zonesPath, zone);
  const common = { owner: settings.dns.externalDns.ownerId, routes: await otherRoutes(api) };
  const isUnobserved = (zone: Json): boolean => isPlanned(zone) && !isObserved(zone);
  const zones = await listSettled(api, zonesPath, isUnobserved, { seconds: 120 }).then(
    (all) => all.filter(isPlanned),
    async (error: unknown) => {
      // The operator reports nothing while the PowerDNS API fails. The Job has its response.
      const task = { zones: plans.map(({ name }) => `${name}.`), records: [], obsolete: [] };
      const cause = await runJob(api, settings, { ...common, ...task });
      throw cause === "" ? error : failureOf(cause);
    },
  );

  const names = new Set(
    plans.flatMap(({ glue, recordSets }) => [
      ...glue.map(({ name }) => recordObjectName(name, "A")),
      ...recordSets.map(({ name, type }) => recordObjectName(name, type)),
    ]),
  );
  const isWanted = (record: Json): boolean => names.has(nameOf(record));
  const isOfProgram = (record: Json): boolean =>
    nameOf(record) ===
    recordObjectName(textAt(record, "spec", "name"), textAt(record, "spec", "type"));
  const isPending = (record: Json): boolean =>
    isWanted(record) && !isObserved(record) && !formerZoneOf(record);
  const inZone = (record: Json, zone: string) => ({
    ...objectAt(record, "spec"),
    zone: `${zone}.`,
  });
  // Two writers of one record set can leave its values twice.
  const records = await listSettled(api, recordsPath, isPending);
  const failure = await runJob(api, settings, {
    zones: zones.filter((zone) => !hasFailed(zone)).map((zone) => `${nameOf(zone)}.`),
    ...common,
    records: records.filter(isWanted).map((one) => inZone(one, zoneOf(one))),
    obsolete: records
      .filter((one) => isOfProgram(one) && (!isWanted(one) || formerZoneOf(one)))
      .map((one) => inZone(one, formerZoneOf(one) ?? zoneOf(one))),
    ...extra,
  });

  for (const record of records.filter(
    (one) => !isWanted(one) || !isObserved(one) || hasFailed(one),
  )) {
    const path = `${recordsPath}/${nameOf(record)}`;
    // After a failure, the next Job still needs the former zone.
    if (formerZoneOf(record) && failure === "")
      await send(api, { method: "PATCH", path, body: { metadata: { ownerReferences: null } } });
    await resetStatus(api, recordsPath, record);
  }
  const failed = (await listSettled(api, recordsPath, isPending))
    .filter(isWanted)
    .filter(hasFailed);
  const reasons = [
    ...zones
      .filter(hasFailed)
      .map(
        (zone) =>
          `${nameOf(zone)}: ${textAt(objectsAt(zone, "status", "conditions")[0], "message")}`,
      ),
    failure,
  ]
    .join("\n")
    .trim();
  const cause = reasons || failed.map((one) => `ClusterRRset ${nameOf(one)} has failed`).join("\n");
  if (cause !== "") throw failureOf(cause);
}
