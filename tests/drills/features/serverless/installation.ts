import { readFileSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { gatewayApiChart } from "../../../../config/run/gatewayApiChart";
import {
  type JsonObject,
  isObject,
  type Json,
  mergeJson,
  objectAt,
  objectsAt,
  textAt,
} from "../../../../base/json";
import { root } from "../../../../base/root";
import { siteLabelKey } from "../../../../config/names/siteLabel";
import { applyDefinitions } from "../../harness/controller";
import type { Drill } from "../../harness/drill";
import { ciliumDefinitions } from "../../../../lab/kubernetes/definitions/cilium";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { knativeOperator } from "../../../../platform/features/serverless/chart";
import { eventing } from "../../../../platform/features/serverless/eventing";
import { operatorApi } from "../../../../platform/features/serverless/installation";
import { serving } from "../../../../platform/features/serverless/serving";
import { builtWorkloads, imageOf } from "./images";
import { startKourier } from "./kourier";
import { apply, becomesAvailable, stack } from "./stack";

const gatewayDefinitions = (): readonly JsonObject[] =>
  ["httproutes", "referencegrants"].flatMap((plural) => {
    const file = path.join(
      root,
      gatewayApiChart(),
      "templates",
      `gateway.networking.k8s.io_${plural}.yaml`,
    );
    return parseAllDocuments(readFileSync(file, "utf8"))
      .map((one) => one.toJSON() as Json)
      .filter(isObject);
  });

/** In place of the chart: the operator with the memory of its entry, and all rights. */
function operatorObjects(): readonly JsonObject[] {
  const { namespace, workloads } = knativeOperator;
  const metadata = { name: namespace, namespace };
  const rbac = "rbac.authorization.k8s.io";
  const variables = {
    SYSTEM_NAMESPACE: namespace,
    POD_NAME: namespace,
    METRICS_DOMAIN: "knative.dev/operator",
  };
  const container = {
    name: "operator",
    image: imageOf("operator"),
    env: Object.entries(variables).map(([name, value]) => ({ name, value })),
    resources: { limits: { memory: `${workloads[0].containers[0]?.size?.limitMiB}Mi` } },
  };
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    {
      apiVersion: `${rbac}/v1`,
      kind: "ClusterRoleBinding",
      metadata: { name: namespace },
      roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ kind: "ServiceAccount", ...metadata }],
    },
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata,
      spec: { serviceAccountName: namespace, containers: [container] },
    },
  ];
}

/** The assembled images in place of those of the release, and no pod for Kourier's controller. */
function withAssembledImages(object: JsonObject): JsonObject {
  if (object["apiVersion"] !== operatorApi) return object;
  const override = Object.fromEntries(
    builtWorkloads.map(({ name, container = name }) => [`${name}/${container}`, imageOf(name)]),
  );
  const workloads = objectsAt(object, "spec", "workloads").map((one) =>
    one["name"] === "net-kourier-controller" ? { ...one, replicas: 0 } : one,
  );
  const config = { deployment: { "queue-sidecar-image": imageOf("queue") } };
  const spec = {
    registry: { override },
    workloads,
    ...(object["kind"] === serving.kind && { config }),
  };
  return objectAt(mergeJson(object, { spec }));
}

/** Applies the plan of the feature in its order, and waits where Pulumi does. */
export async function applyPlan(context: Context, objects: readonly JsonObject[]): Promise<void> {
  for (const object of objects.map(withAssembledImages)) {
    await apply(context, [object]);
    if (textAt(object, "metadata", "annotations", "pulumi.com/waitFor") === "") continue;
    const [group] = textAt(object, "apiVersion").split("/");
    const id = `${textAt(object, "kind")}.${group}/${textAt(object, "metadata", "name")}`;
    await becomesAvailable(context, textAt(object, "metadata", "namespace"), id);
  }
}

async function checkWorkloads(context: Context): Promise<void> {
  const { client } = context.stage;
  for (const { namespace, workloads } of [serving, eventing]) {
    const kinds = ["Deployment", "StatefulSet"].map((kind) =>
      client.list("apps/v1", kind, { namespace }),
    );
    const running = (await Promise.all(kinds))
      .flat()
      .filter(
        (one) =>
          objectAt(one, "spec")["replicas"] !== 0 ||
          workloads.some(({ name }) => name === one.metadata.name),
      );
    const seen = running.map((one) => {
      const pod = objectAt(one, "spec", "template", "spec");
      const { requests, limits } = objectAt(objectsAt(pod, "containers")[0], "resources");
      return [
        one.metadata.name,
        textAt(requests, "memory"),
        textAt(limits, "memory"),
        textAt(pod, "nodeSelector", siteLabelKey),
      ].join(" ");
    });
    const expected = workloads.map(
      ({ name, size }) => `${name} ${size.requestMiB}Mi ${size.limitMiB}Mi home`,
    );
    context.check(`workloads of ${namespace}, as planned`, seen.sort(), expected.sort());
    await context.eventually(
      `budgets of ${namespace} that block a drain`,
      [],
      async () =>
        (await client.list("policy/v1", "PodDisruptionBudget", { namespace }))
          .filter((one) => objectAt(one, "status")["disruptionsAllowed"] === 0)
          .map(({ metadata }) => metadata.name),
      60,
    );
    const types = (await client.list("v1", "Service", { namespace })).map((one) =>
      textAt(one, "spec", "type"),
    );
    context.check(
      `Services of ${namespace} with a public port`,
      types.filter((type) => /NodePort|LoadBalancer/.test(type)),
      [],
    );
  }
}

export const installation: Drill<RealNodeStage> = {
  name: "knative installation",
  description: "the operator installs Serving and Eventing from the rendered objects",
  async run(context) {
    const { stage } = context;
    const program = await stack(false);
    const objects = program.objectsOf("feature:admission", "feature:tenants", "feature:serverless");
    await context.step("start the operator", async () => {
      await stage.apply([...gatewayDefinitions(), ...ciliumDefinitions]);
      await applyDefinitions(stage.client, "knative-operator");
      await stage.apply([
        ...objects.filter(({ kind }) => kind === "Namespace"),
        ...operatorObjects(),
      ]);
      await startKourier(stage.client);
    });
    await context.step("apply the plans", () => applyPlan(context, objects));
    await context.step("compare the pods with the plan", () => checkWorkloads(context));
  },
};
