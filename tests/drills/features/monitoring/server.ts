import { type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import { apiOf } from "../../grounds/realNode/monitoring/operator";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import { appName } from "../../../../platform/features/monitoring/collection/targets";
import { images } from "../../../../platform/features/monitoring/images";
import { prometheusName } from "../../../../platform/features/monitoring/prometheus";
import { namespace } from "../../../../platform/features/monitoring/schema";
import {
  dashboardQueries,
  type NamedQuery,
} from "../../../../platform/features/monitoring/tests/dashboardQueries";
import {
  completeStack,
  planIn,
  ruleFilesIn,
  settingsWith,
} from "../../../../platform/features/monitoring/tests/stack";

/** The defaults of `metricsDays` and `metricsGiB`, as Prometheus prints them. */
export const defaultRetention = "30d or 7GiB512MiB";

const rulesIn = (file: unknown): readonly JsonObject[] =>
  objectsAt(file as JsonObject, "groups").flatMap((group) => objectsAt(group, "rules"));

/** Prints which Prometheus runs, and checks that it has understood its flags and rules. */
export async function checkServer(
  context: Context,
  server: string,
  retention: string,
): Promise<void> {
  const dataOf = async (endpoint: string) =>
    (await apiOf(context, server, endpoint))["data"] as JsonObject;
  const version = textAt(await dataOf("status/buildinfo"), "version");
  context.measure(server, `Prometheus ${version}, built from its Go module`);
  context.check("its release is the pinned one", `v${version}`, images.prometheus.split(":")[1]);
  const runtime = await dataOf("status/runtimeinfo");
  context.check("its retention", textAt(runtime, "storageRetention"), retention);
  const rules = rulesIn(await dataOf("rules"));
  const errors = rules.map((rule) => textAt(rule, "lastError")).filter((error) => error !== "");
  context.check("it has rules, and none fails", [rules.length > 0, errors], [true, []]);
  const container = ["-n", namespace, "-l", `${appName}=${server}`, "-c", "prometheus"];
  const log = await context.stage.kubectl("logs", ...container, "--tail=-1");
  const warnings = new Set(log.match(/(?<=level=(WARN|ERROR) .*msg=)"[^"]*"/g));
  context.measure("warnings in its log", [...warnings].join(", ") || "none");
}

export const expressions: Drill<RealNodeStage> = {
  name: "expressions",
  description: "Prometheus evaluates every alert and panel, also those of services that are absent",
  run: async (context) => {
    const settings = settingsWith(completeStack);
    const alerts = Object.values(ruleFilesIn(planIn(settings)))
      .flatMap(rulesIn)
      .map((rule): NamedQuery => ({ name: textAt(rule, "alert"), expr: textAt(rule, "expr") }));
    const queries = [...alerts, ...dashboardQueries(settings)];
    const problems: string[] = [];
    for (const { name, expr } of queries) {
      const response = await apiOf(context, prometheusName, "query", { query: expr });
      const problem = valueAt(response, "error") ?? valueAt(response, "warnings");
      if (problem !== undefined) problems.push(`${name}: ${JSON.stringify(problem)}`);
    }
    context.measure("expressions", String(queries.length));
    context.check("their errors and warnings", problems, []);
  },
};
