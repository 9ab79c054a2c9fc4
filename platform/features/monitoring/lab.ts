import { type JsonObject, numberAt, objectAt, objectsAt, textAt } from "../../../base/json";
import type { ApiClient } from "../../../lab/kubernetes/apiClient";
import { type ApiObject, uidOf } from "../../../lab/kubernetes/apiObject";
import { definitions as definitionsOf } from "../../../lab/kubernetes/definitions/schema";
import type { FeatureLab } from "../../../lab/kubernetes/models/model";
import { modelledLabel } from "../../../lab/kubernetes/models/render";
import { ownConditions, writeStatus } from "../../../lab/kubernetes/statusConditions";
import { appName } from "./collection/targets";
import { definitions, metricsServer } from "./images";
import { monitoringApi, ownerKinds, reloader } from "./operator";
import { ports } from "./prometheus";

const podFields = new Set(
  "nodeSelector serviceAccountName enableServiceLinks securityContext dnsPolicy hostAliases".split(
    " ",
  ),
);

/** The operator merges the containers of the spec into its own. The Secret stands for its generated configuration. */
export function statefulSetOf(prometheus: ApiObject): ApiObject {
  const { apiVersion, kind, metadata } = prometheus;
  const { name } = metadata;
  const spec = objectAt(prometheus, "spec");
  const own: Readonly<Record<string, JsonObject>> = {
    prometheus: {
      image: textAt(spec, "image"),
      resources: objectAt(spec, "resources"),
      ports: [{ containerPort: ports.prometheus }],
    },
    [reloader.name]: { image: reloader.image },
    [`init-${reloader.name}`]: { image: reloader.image },
  };
  const merged = (key: string): readonly JsonObject[] =>
    objectsAt(spec, key).map((container) => ({ ...own[textAt(container, "name")], ...container }));
  const matchLabels = { [appName]: "prometheus" };
  const secretName = textAt(spec, "additionalScrapeConfigs", "name");
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: {
      name: `prometheus-${name}`,
      namespace: textAt(metadata, "namespace"),
      labels: modelledLabel,
      ownerReferences: [{ apiVersion, kind, name, uid: uidOf(prometheus), controller: true }],
    },
    spec: {
      replicas: 1,
      podManagementPolicy: "Parallel",
      selector: { matchLabels },
      template: {
        metadata: {
          ...objectAt(spec, "podMetadata"),
          labels: { ...matchLabels, ...modelledLabel },
        },
        spec: {
          ...Object.fromEntries(Object.entries(spec).filter(([key]) => podFields.has(key))),
          initContainers: merged("initContainers"),
          containers: merged("containers"),
          volumes: [...objectsAt(spec, "volumes"), { name: "config", secret: { secretName } }],
        },
      },
    },
  };
}

async function reconcile(client: ApiClient): Promise<void> {
  for (const prometheus of await client.list(monitoringApi, "Prometheus")) {
    const observed = numberAt(
      objectsAt(prometheus, "status", "conditions")[0],
      "observedGeneration",
    );
    if (observed === numberAt(prometheus, "metadata", "generation")) continue;
    await client.apply(statefulSetOf(prometheus), { manager: definitions.name });
    const condition = { type: "Reconciled", isTrue: true, reason: "Simulated", message: "" };
    await writeStatus(client, prometheus, { conditions: ownConditions(prometheus, [condition]) });
  }
}

const models: FeatureLab = {
  // The chart's APIService is left out: no pod of the lab could serve it, and every discovery would fail.
  [metricsServer.name]: {},
  // Nothing reads monitors and rules here. The drill `monitoring` has the real operator.
  [definitions.name]: {
    objects: ({ values }) =>
      definitionsOf(monitoringApi, "Namespaced", "Prometheus", ...Object.values(ownerKinds)).map(
        (definition) => ({
          ...definition,
          metadata: {
            ...definition.metadata,
            annotations: objectAt(values, "crds", "annotations"),
          },
        }),
      ),
    controllers: [{ name: "prometheuses", reconcile }],
  },
};

export default models;
