import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { nameOf, nodeNameOf } from "../../stack/cluster/objects";
import type { ClusterReader } from "../pods/podReport";
import type { StatusContext } from "./context";
import { askNode } from "./disks";
import type { Report } from "./report";

type Verdict = Partial<Pick<Report, "objects" | "notes">>;

async function judgeEnvoy(api: ClusterReader, pod: Pod, stack: string): Promise<Verdict> {
  const ports = pod.spec?.containers?.flatMap((container) => container.ports ?? []);
  const port = ports?.find(({ name }) => name === "envoy-metrics");
  if (port === undefined || !nameOf(pod).startsWith("cilium-envoy") || !isReady(pod)) return {};
  const name = `Gateway on ${nodeNameOf(pod)}`;
  const path = `/api/v1/namespaces/kube-system/pods/${nameOf(pod)}:${port.containerPort ?? 0}/proxy/metrics`;
  const next = `hybrid verify --stack ${stack} --only https`;
  const note = (text: string): Verdict => ({ notes: [{ name, kind: "route", text, next }] });
  const metrics = await askNode(api, path, { filter: "rds" }).catch(
    (error: unknown) => error as Error,
  );
  if (typeof metrics !== "string") return note(`its routes are not checked: ${metrics.message}`);
  const rejected = [...metrics.matchAll(/^envoy_http_rds_update_rejected(\S*) [1-9]/gm)];
  if (rejected.length === 0) return {};
  const hasUnloadedTable = rejected.some(([, table]) =>
    metrics.includes(`envoy_http_rds_config_reload${table} 0`),
  );
  if (!hasUnloadedTable)
    return note("Envoy has rejected routes since its start, and may serve older ones");
  const cause = "Envoy rejects its route table, and answers 404 for all host names in it";
  const fix = "correct or delete the faulty route: docs/runbooks/alerts.md#gatewayconfigrejected";
  const problems = [{ kind: "route", state: "down", cause, next: fix }] as const;
  return { objects: [{ name, source: "cluster", state: "down", problems }] };
}

/** Asks each Envoy: Cilium reports a route as accepted also if Envoy rejects it. */
export const askEnvoys = (api: ClusterReader, { cluster, stack }: StatusContext) =>
  Promise.all(cluster.in("kube-system", "pods").map((pod) => judgeEnvoy(api, pod, stack)));

export function withEnvoys(report: Report, verdicts: readonly Verdict[]): Report {
  const all = [report, ...verdicts];
  const objects = all.flatMap((verdict) => verdict.objects ?? []);
  return { ...report, objects, notes: all.flatMap((verdict) => verdict.notes ?? []) };
}
