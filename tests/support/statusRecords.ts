import type { ClusterReader } from "../../cli/health/pods/podReport";
import type { Report } from "../../cli/health/status/report";
import type { Call, Connection } from "../../components/shared/kubernetes/connection";
import { type Json, objectsAt, textAt } from "../../base/json";

/* What the status reads of real clusters. The drills `status-etcd` and `status-quorums` record it. */

export interface StatusRecord {
  readonly time: string;
  /** By the path of the request. An empty list is left out. */
  readonly responses: Readonly<Record<string, Json>>;
}

/** The status reads none of these keys, and they are most of the bytes. */
const bulk = new Set(
  `managedFields annotations command args env exec securityContext volumeMounts images resources allocatedResources
  projected volumeClaimTemplates cpu memory network rootfs logs runtime systemContainers swap io ephemeral-storage
  process_stats runtimeHandlers user imageID`.split(/\s+/),
);

const isNeeded = (object: Json): boolean =>
  textAt(object, "metadata", "namespace") !== "kube-system" ||
  textAt(object, "spec", "renewTime") !== "";

/** Reads a cluster, and keeps the responses. It keeps no Secret and no log. */
export class StatusRecorder implements ClusterReader {
  readonly #responses: Record<string, Json> = {};

  public constructor(private readonly connection: Connection) {}

  public get record(): StatusRecord {
    const text = JSON.stringify(this.#responses, (key, value: unknown) =>
      bulk.has(key) ? undefined : value,
    );
    return { time: new Date().toISOString(), responses: JSON.parse(text) as Record<string, Json> };
  }

  public async ask(call: Call): Promise<Json> {
    const { path, query } = call;
    const response = await this.connection.ask(call);
    const items = objectsAt(response, "items").filter(isNeeded);
    const isKill = query?.["fieldSelector"] === "reason=Killing";
    if (path.endsWith("/summary")) this.#responses[path] = response;
    if (items.length > 0 && !path.endsWith("/secrets") && !isKill)
      this.#responses[path] = { items };
    return response;
  }

  public askText(call: Call): Promise<string> {
    return this.connection.askText(call);
  }

  public serverTime(): Promise<number | undefined> {
    return this.connection.serverTime();
  }
}

/** The responses of a record, with each time moved as if it was recorded now. */
export function asOfNow({ time, responses }: StatusRecord): StatusRecord["responses"] {
  const shift = Date.now() - Date.parse(time);
  const text = JSON.stringify(responses).replaceAll(
    /(?<=")\d{4}-\d\d-\d\dT[\d:.]+Z(?=")/g,
    (found) => new Date(Date.parse(found) + shift).toISOString(),
  );
  return JSON.parse(text) as StatusRecord["responses"];
}

/**
 * For each of these rows, `<state>: <first sentence of the cause>` of each problem. The drills deploy only a part of the
 * platform, so what is missing does not count.
 */
export const componentFindings = (
  { platform }: Report,
  rows: readonly string[],
): Readonly<Record<string, readonly string[]>> =>
  Object.fromEntries(
    rows.map((row) => [
      row,
      (platform.find(({ name }) => name === row)?.problems ?? [])
        .filter(({ kind }) => kind !== "missing")
        .map(({ state, cause }) => `${state}: ${cause.replace(/\. .*/, "")}`),
    ]),
  );
