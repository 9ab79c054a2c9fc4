import { existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { statusThrough } from "../../../../cli/health/status/clusterStatus";
import type { Report } from "../../../../cli/health/status/report";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import type { RunResult } from "../../../../base/processes";
import { nodeLabels } from "../../../../config/model/nodes/labels";
import { topologyOf } from "../../../../config/model/nodes/topology";
import { fakeStackFile } from "../../../support/fakeCluster";
import { settings } from "../../../support/settings";
import { componentFindings, StatusRecorder } from "../../../support/statusRecords";
import { seconds } from "../../grounds/daemons/command";
import { options } from "../../grounds/daemons/run";
import { nodesDirectory } from "../../grounds/realNode/node";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { hybrid } from "../../harness/hybrid";

export const stack = "main";
const production = settings();
const project = path.join(nodesDirectory, "project");

/** The three nodes of the production example that have Galera and Vault. Two of them are control planes. */
export const nodes = topologyOf(production).quorum.map(({ name }) => {
  const node = production.nodes.find((stated) => stated.name === name);
  return { name, labels: node ? nodeLabels(node, production.sites) : {} };
});

export function typed({ stage }: Context, ...args: readonly string[]): Promise<RunResult> {
  if (!existsSync(project)) {
    mkdirSync(project);
    symlinkSync(stage.kubeconfigFile, path.join(project, "kubeconfig"));
    for (const file of ["Pulumi.yaml", "package.json"])
      writeFileSync(path.join(project, file), "{}");
    writeFileSync(path.join(project, `Pulumi.${stack}.yaml`), fakeStackFile());
  }
  return hybrid(args, { cwd: project, variables: { KUBECONFIG: "", CI: "" } });
}

export function record(name: string, content: unknown): void {
  if (options.record === undefined) return;
  writeFileSync(path.join(options.record, `${name}.json`), `${JSON.stringify(content)}\n`);
}

/** By row, such as `vault`: `<state>: <cause>` of each problem. */
export type Findings = Readonly<Record<string, readonly string[]>>;

/**
 * Waits until the status has these findings, and records the cluster at that moment.
 *
 * @param name of the record; none without it
 */
export async function becomes(
  context: Context,
  what: string,
  expected: Findings,
  name?: string,
): Promise<Report> {
  const connection = Connection.fromKubeconfigFiles(context.stage.kubeconfigFile);
  const looks: { recorder: StatusRecorder; report: Report }[] = [];
  let printed = "";
  const look = async (): Promise<Findings> => {
    await seconds(looks.length > 0 ? 2 : 0);
    const recorder = new StatusRecorder(connection);
    const { report } = await statusThrough(recorder, { stack, settings: production });
    looks[0] = { recorder, report };
    const findings = componentFindings(report, Object.keys(expected));
    if (JSON.stringify(findings) !== printed)
      context.measure("meanwhile", (printed = JSON.stringify(findings)));
    return findings;
  };
  await context.eventually(what, expected, look).finally(() => {
    connection.close();
  });
  const [last] = looks;
  if (last === undefined) throw new Error(`${what}: the status was not read`);
  if (name !== undefined) record(name, last.recorder.record);
  return last.report;
}
