import {
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../base/json";
import { kourier, servingApi, servingNamespace } from "../../apps/model/scaleToZero";
import type { ApiClient } from "../../../lab/kubernetes/apiClient";
import { type ApiObject, uidOf } from "../../../lab/kubernetes/apiObject";
import { definitions } from "../../../lab/kubernetes/definitions/schema";
import type { FeatureLab } from "../../../lab/kubernetes/models/model";
import { modelledLabel } from "../../../lab/kubernetes/models/render";
import { isRolledOut } from "../../../lab/kubernetes/readiness";
import { ownConditions, writeStatus } from "../../../lab/kubernetes/statusConditions";
import { knativeOperator } from "./chart";
import { operatorApi } from "./installation";

const manager = knativeOperator.name;
const eventingApi = "eventing.knative.dev/v1";

/** The kinds of the program, by the kind whose object installs them. */
const installedKinds = {
  KnativeServing: [
    ...definitions(servingApi, "Namespaced", "Service"),
    ...definitions("serving.knative.dev/v1beta1", "Namespaced", "DomainMapping"),
  ],
  KnativeEventing: [
    ...definitions(eventingApi, "Namespaced", "Broker", "Trigger"),
    ...definitions("sources.knative.dev/v1", "Namespaced", "PingSource"),
  ],
};

function deploymentOf(owner: ApiObject, name: string, template: JsonObject): ApiObject {
  const { apiVersion, kind, metadata } = owner;
  const matchLabels = { app: name };
  const labels = { ...objectAt(template, "metadata", "labels"), ...matchLabels, ...modelledLabel };
  const { timeoutSeconds: _timeout, ...pod } = objectAt(template, "spec");
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: {
      name,
      namespace: textAt(metadata, "namespace"),
      labels: modelledLabel,
      ownerReferences: [
        { apiVersion, kind, name: metadata.name, uid: uidOf(owner), controller: true },
      ],
    },
    spec: { selector: { matchLabels }, template: { metadata: { labels }, spec: pod } },
  };
}

export const workloadsOf = (installation: ApiObject): readonly ApiObject[] =>
  objectsAt(installation, "spec", "workloads")
    .filter(({ replicas }) => replicas !== 0)
    .map((workload) =>
      deploymentOf(installation, textAt(workload, "name"), {
        spec: {
          nodeSelector: objectAt(workload, "nodeSelector"),
          containers: objectsAt(workload, "resources").map(({ container = "", ...resources }) => ({
            name: container,
            image: `gcr.io/knative-releases/knative:${knativeOperator.version}`,
            resources,
          })),
        },
      }),
    );

const kourierServices = [kourier.external, kourier.internal].map(
  ({ service, port }): ApiObject => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: service, namespace: servingNamespace, labels: modelledLabel },
    spec: { selector: kourier.labels, ports: [{ port: 80, targetPort: port }] },
  }),
);

/** Creates the objects of an owner. It is ready with its Deployments. */
async function run(
  client: ApiClient,
  owner: ApiObject,
  owned: readonly ApiObject[],
): Promise<void> {
  const observedGeneration = numberAt(owner, "metadata", "generation");
  const isCurrent = valueAt(owner, "status", "observedGeneration") === observedGeneration;
  if (!isCurrent) for (const object of owned) await client.apply(object, { manager });
  const namespace = textAt(owner, "metadata", "namespace");
  const deployments = await client.list("apps/v1", "Deployment", { namespace });
  const isTrue = owned
    .filter(({ kind }) => kind === "Deployment")
    .every(({ metadata }) =>
      deployments.some(
        (deployment) => deployment.metadata.name === metadata.name && isRolledOut(deployment),
      ),
    );
  const conditions = ownConditions(owner, [
    { type: "Ready", isTrue, reason: "Simulated", message: "" },
  ]);
  await writeStatus(client, owner, { conditions, observedGeneration });
}

async function reconcile(client: ApiClient): Promise<void> {
  const ready = new Set<string>();
  for (const [kind, kinds] of Object.entries(installedKinds)) {
    for (const installation of await client.list(operatorApi, kind)) {
      if (objectsAt(installation, "status", "conditions")[0]?.["status"] === "True")
        ready.add(kind);
      const services = kind === "KnativeServing" ? kourierServices : [];
      await run(client, installation, [...kinds, ...services, ...workloadsOf(installation)]);
    }
  }
  for (const service of ready.has("KnativeServing")
    ? await client.list(servingApi, "Service")
    : []) {
    const template = objectAt(service, "spec", "template");
    await run(client, service, [deploymentOf(service, service.metadata.name, template)]);
  }
  for (const broker of ready.has("KnativeEventing")
    ? await client.list(eventingApi, "Broker")
    : []) {
    await run(client, broker, []);
  }
}

/** In the lab, every application is awake, and no event is sent. The drill `serverless` has the real programs. */
const models: FeatureLab = {
  [knativeOperator.name]: {
    objects: () => definitions(operatorApi, "Namespaced", ...Object.keys(installedKinds)),
    controllers: [{ name: "knative", reconcile }],
  },
};

export default models;
