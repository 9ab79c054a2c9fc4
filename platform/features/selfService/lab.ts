import { textAt } from "../../../base/json";
import type { ApiClient } from "../../../lab/kubernetes/apiClient";
import { referenceTo } from "../../../lab/kubernetes/apiObject";
import { definitions } from "../../../lab/kubernetes/definitions/schema";
import type { FeatureLab } from "../../../lab/kubernetes/models/model";
import { ownConditions, writeStatus } from "../../../lab/kubernetes/statusConditions";
import { crossplane } from "./chart";
import { providerConfig } from "./kinds/loginClient";

/** The kinds that Pulumi waits for, each with its condition. */
const awaited = [
  ["pkg.crossplane.io/v1", "Function", "Healthy"],
  ["pkg.crossplane.io/v1", "Provider", "Healthy"],
  ["apiextensions.crossplane.io/v2", "CompositeResourceDefinition", "Established"],
] as const;

async function reconcile(client: ApiClient): Promise<void> {
  for (const [apiVersion, kind, type] of awaited) {
    for (const object of await client.list(apiVersion, kind)) {
      // A package is healthy only if its configuration exists, and the provider brings its own kinds.
      const name = textAt(object, "spec", "runtimeConfigRef", "name");
      const config = {
        apiVersion: "pkg.crossplane.io/v1beta1",
        kind: "DeploymentRuntimeConfig",
        name,
      };
      const isTrue = name === "" || (await client.get(config)) !== undefined;
      if (kind === "Provider") {
        for (const definition of definitions(
          providerConfig.apiVersion,
          "Cluster",
          providerConfig.kind,
        )) {
          if ((await client.get(referenceTo(definition))) === undefined)
            await client.apply(definition, { manager: crossplane.name });
        }
      }
      const conditions = ownConditions(object, [
        { type, isTrue, reason: "Simulated", message: "" },
      ]);
      await writeStatus(client, object, { conditions });
    }
  }
}

/** The kinds of the tenants do not exist in the lab. The drill `selfService` has the real Crossplane. */
const models: FeatureLab = {
  [crossplane.name]: {
    definitions: [
      ...awaited,
      ["pkg.crossplane.io/v1beta1", "DeploymentRuntimeConfig"],
      ["apiextensions.crossplane.io/v1", "Composition"],
      ["apiextensions.crossplane.io/v1alpha1", "ManagedResourceActivationPolicy"],
    ].flatMap(([apiVersion = "", kind = ""]) => definitions(apiVersion, "Cluster", kind)),
    controllers: [{ name: "packages", reconcile }],
  },
};

export default models;
