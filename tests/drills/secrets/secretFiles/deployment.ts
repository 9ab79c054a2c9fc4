import { vaultNamespace } from "../../../../components/vault/names";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { nowhere, podsLosingDriver } from "../../../../components/hybridCluster/deletions/csiUsers";
import { type JsonObject, objectAt } from "../../../../base/json";
import { outputOf } from "../../../../base/processes";
import { exampleInput } from "../../../support/examples";
import { programOf } from "../../grounds/daemons/prerequisites";
import { objectsIn, type Program, renderProgram } from "../../grounds/program";
import { nodesDirectory } from "../../grounds/realNode/node";
import { vaultChartObjects } from "../../grounds/realNode/pods/vaultChart";
import { flavor } from "../../grounds/realNode/pods/vaultPod";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { chart, chartDirectory } from "./programs";

/* What the engine would do with the program's resources. Helm installs the driver. */

export const render = (apps: readonly JsonObject[] = []): Promise<Program> =>
  renderProgram({ ...exampleInput("one-vm"), gateway: {}, vault: { csi: true }, apps });

/** The server, its configuration and the provider. */
export function vaultObjects(program: Program): readonly JsonObject[] {
  const [release] = program.releasesOf(flavor.chart.release);
  const ofChart = vaultChartObjects(objectAt(release, "values", "server"));
  return [
    ...objectsIn([vaultNamespace], program.objectsOf("vault")),
    // One server has none.
    ...ofChart.filter(({ kind }) => kind !== "PodDisruptionBudget"),
  ];
}

const helm = (stage: RealNodeStage, args: readonly string[], input = ""): Promise<string> =>
  outputOf(
    programOf("helm"),
    [...args, `--namespace=${chart.namespace}`, "--wait", "--timeout=2m"],
    {
      env: { KUBECONFIG: stage.kubeconfigFile, HOME: nodesDirectory },
      input,
    },
  );

export function installDriver(stage: RealNodeStage, program: Program): Promise<string> {
  const values = JSON.stringify(objectAt(program.releasesOf(chart.release)[0], "values"));
  return helm(stage, ["install", chart.release, chartDirectory, "--values=-"], values);
}

export const uninstallDriver = (stage: RealNodeStage): Promise<string> =>
  helm(stage, ["uninstall", chart.release]);

/** The pods for which the program would refuse the removal, without the suffixes of their names. */
export async function podsAgainstRemoval(stage: RealNodeStage): Promise<readonly string[]> {
  const api = Connection.fromKubeconfigFiles(stage.kubeconfigFile);
  try {
    return (await podsLosingDriver(api, nowhere)).map((pod) => pod.replace(/-\S+/, ""));
  } finally {
    api.close();
  }
}
