import { existsSync, mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { charts } from "../../../catalog";
import { runtimeClassName } from "../../../components/gpuInference/gpuChartValues";
import { machinePatch } from "../../../components/talosNode/machineConfig/machine";
import { type Json, objectAt, objectsAt, textAt } from "../../../base/json";
import { hasGpu } from "../../../config/model/nodes/labels";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { ApiClient } from "../../../lab/kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../../../lab/kubernetes/apiObject";
import { nodesWithCards } from "../../support/cards";
import { settingsInput } from "../../support/settings";
import { startAlone } from "../grounds/controlPlane/alone";
import { objectsIn, renderProgram } from "../grounds/program";
import { CannotRunError } from "../harness/cannotRunError";
import { renderChart } from "../harness/charts";
import type { Stoppable } from "../harness/confinedProcess";
import { startController } from "../harness/controller";
import type { Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { givenProgram } from "../harness/givenProgram";
import { failureOf } from "../harness/missing";

const { release, namespace, version } = charts.gpuOperator;

/** A node with the labels and taints of its machine config. It has no kubelet, so no container runs. */
function nodeObject(settings: Settings, node: NodeSettings): ApiObject {
  const { nodeLabels, kubelet } = machinePatch(settings, node).machine;
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: node.name, labels: nodeLabels },
    spec: { taints: objectsAt(kubelet as Json, "extraConfig", "registerWithTaints") },
  };
}

async function reportReady(client: ApiClient, nodes: readonly ApiObject[]): Promise<void> {
  const status = {
    nodeInfo: { containerRuntimeVersion: "containerd://2.2.0" },
    capacity: { cpu: "8", memory: "32Gi", pods: "110" },
    conditions: [{ type: "Ready", status: "True", lastHeartbeatTime: new Date().toISOString() }],
  };
  for (const node of nodes) await client.patch(referenceTo(node), { status }, "status");
}

const givenOperator = () => givenProgram("GPU_OPERATOR", release, version);

async function runSteps(context: DrillContext, started: Stoppable[]): Promise<void> {
  const given = givenOperator();
  const source = path.dirname(given.program);
  if (!existsSync(path.join(source, "assets", "manifests"))) {
    throw new CannotRunError(
      `GPU_OPERATOR: expected the folder 'assets/manifests' in ${source}, got none. Fix: copy /opt/gpu-operator of the image to 'assets'`,
    );
  }
  const { directory } = context.stage.lab;
  const chart = parse(readFileSync(path.join(given.chart, "Chart.yaml"), "utf8")) as Json;
  context.check("the version of the chart", textAt(chart, "version"), version);
  const { settings, objectsOf, releasesOf } = await renderProgram(
    settingsInput({
      nodes: nodesWithCards({}, { deviceId: "10de:2204", memoryMiB: 24_576 }),
      inference: { gpuStack: "gpu-operator" },
      admission: {},
    }),
  );
  const values = objectAt(releasesOf(release)[0], "values");
  const ofChart = await renderChart(charts.gpuOperator, given.chart, values, "--include-crds");
  const nodes = settings.nodes.map((node) => nodeObject(settings, node));
  const objects = [
    ...nodes,
    ...objectsOf("feature:admission"),
    ...objectsIn([namespace], objectsOf("inference")),
    ...ofChart,
  ] as ApiObject[];

  for (const one of ["log", "opt"]) mkdirSync(path.join(directory, one), { recursive: true });
  const controlPlane = await startAlone(path.join(directory, "kubernetes"));
  const client = ApiClient.fromKubeconfig(controlPlane.kubeconfig);
  started.push(controlPlane, {
    stop: () => {
      client.close();
      return Promise.resolve();
    },
  });
  for (const object of objects) {
    await client.awaitKind(object.apiVersion, object.kind);
    await client.apply(object, { manager: "drill", namespace });
  }
  await reportReady(client, nodes);
  started.push(
    await startController({ adminKubeconfig: () => controlPlane.kubeconfig }, directory, {
      program: release,
      file: `/run/given/${release}`,
      namespace,
      serviceAccount: release,
      args: ["--leader-elect", "--metrics-bind-address=0", "--health-probe-bind-address=0"],
      env: { OPERATOR_NAMESPACE: namespace },
      mounts: {
        "/run/given": source,
        "/opt": path.join(directory, "opt"),
        "/opt/gpu-operator": "/run/given/assets",
      },
    }),
  );

  const plugin = "nvidia-device-plugin-daemonset";
  const operands = () => client.list("v1", "Pod", { namespace, labelSelector: `app!=${release}` });
  await context.eventually(
    "the device plugin and the validator are scheduled on both GPU nodes, and nothing else",
    [plugin, "nvidia-operator-validator"].flatMap((app) =>
      settings.nodes.filter(hasGpu).map(({ name }) => `${app} ${name}`),
    ),
    async () => {
      await reportReady(client, nodes);
      return (await operands())
        .map(
          (pod) => `${textAt(pod, "metadata", "labels", "app")} ${textAt(pod, "spec", "nodeName")}`,
        )
        .toSorted();
    },
    90,
  );
  const runtime = { apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", name: runtimeClassName };
  context.check("the RuntimeClass", textAt(await client.get(runtime), "handler"), runtimeClassName);
  const containers = (await operands()).flatMap((pod) =>
    ["initContainers", "containers"].flatMap((key) => objectsAt(pod, "spec", key)),
  );
  context.check(
    "containers without a memory limit",
    containers.filter((one) => textAt(one, "resources", "limits", "memory") === ""),
    [],
  );
  context.check(
    "both plugins are set to exit without a driver",
    containers
      .flatMap((one) => objectsAt(one, "env"))
      .flatMap(({ name, value }) => (name === "FAIL_ON_INIT_ERROR" ? [value] : [])),
    ["true", "true"],
  );
}

const drill: Declaration = {
  name: "gpu-operator",
  description:
    "NVIDIA's operator of GPU_OPERATOR, with its chart's roles, creates the device plugin and the RuntimeClass",
  dueAfter: "the values or the version of the operator",
  tools: ["control-plane", "helm"],
  missing: () => failureOf(givenOperator),
  run: async (context) => {
    const started: Stoppable[] = [];
    try {
      await runSteps(context, started);
    } finally {
      for (const one of started.reverse()) await one.stop();
    }
  },
};

export default drill;
