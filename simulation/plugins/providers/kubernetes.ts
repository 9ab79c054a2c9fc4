import { withoutEmptyValues } from "../../../base/kubernetes/emptyValues";
import { type ProviderModel, type ResourceModel } from "../model";
import { isProperties, type Properties, reveal } from "../values";
import { replacedOn } from "./kubernetes/replacements";

/** The parts of a type token such as `kubernetes:apps/v1:Deployment`. */
export interface Token {
  readonly apiVersion: string;
  readonly kind: string;
}

/** The models of the resource types. */
export interface KubernetesModels {
  readonly object: (token: Token) => ResourceModel;
  /** A `Patch` resource, which sets single fields of an existing object. */
  readonly patch: (token: Token) => ResourceModel;
  readonly release: ResourceModel;
}

/** Fields that an import adopts as inputs. */
const contentKeys = [
  "apiVersion",
  "kind",
  "metadata",
  "spec",
  "data",
  "binaryData",
  "type",
  "immutable",
  "rules",
  "roleRef",
  "subjects",
  "aggregationRule",
  "webhooks",
  "handler",
  "scheduling",
  "provisioner",
  "parameters",
  "reclaimPolicy",
  "volumeBindingMode",
  "allowVolumeExpansion",
  "allowedTopologies",
  "mountOptions",
  "value",
  "globalDefault",
  "description",
  "preemptionPolicy",
  "secrets",
  "imagePullSecrets",
  "automountServiceAccountToken",
];

function storedSecret({ stringData, ...rest }: Properties): Properties {
  const texts = reveal(stringData ?? {});
  return isProperties(texts) && Object.keys(texts).length === 0
    ? rest
    : { ...rest, stringData: texts };
}

/** Models for previews, without a cluster. */
export const offlineModels: KubernetesModels = {
  object: ({ apiVersion, kind }) => ({
    autonamed: ["metadata", "name"],
    replaceOnChange: replacedOn(apiVersion, kind),
    importedInputs: contentKeys,
    ignoresAdditions: true,
    // The official plugin compares the new inputs with the live object. Knative's webhook drops the same values.
    ...(/^(apps|batch|serving\.knative\.dev)\//.test(apiVersion) && { stored: withoutEmptyValues }),
    ...(apiVersion === "v1" &&
      kind === "Secret" && { secretOutputs: ["data", "stringData"], stored: storedSecret }),
  }),
  patch: (token) => ({
    ...offlineModels.object(token),
    replaceOnChange: ["metadata.name", "metadata.namespace"],
  }),
  release: {
    autonamed: ["name"],
    replaceOnChange: ["name", "namespace"],
    importedInputs: ["name", "namespace", "chart", "version", "values"],
    create: () => ({ outputs: { status: { revision: 1, status: "deployed" } } }),
  },
};

/** The arguments whose change replaces the provider, as in the official one. */
const replacesProvider = (olds: Properties, news: Properties): readonly string[] => {
  const isNamed =
    olds["clusterIdentifier"] !== undefined && news["clusterIdentifier"] !== undefined;
  return isNamed ? ["clusterIdentifier"] : ["kubeconfig", "context", "cluster"];
};

/** The simulated provider plugin of Kubernetes. */
export const kubernetes = (models: KubernetesModels = offlineModels): ProviderModel => ({
  name: "kubernetes",
  resource: (type) => {
    if (type === "kubernetes:helm.sh/v3:Release") return models.release;
    const [, apiVersion = "", kind = ""] =
      /^kubernetes:(?:core\/)?((?:[\w.-]+\/)?v\d\w*):(\w+)$/.exec(type) ?? [];
    if (kind === "" || apiVersion.startsWith("helm.sh/")) return undefined;
    const patched = /^(\w+)Patch$/.exec(kind)?.[1];
    return patched === undefined
      ? models.object({ apiVersion, kind })
      : models.patch({ apiVersion, kind: patched });
  },
  functions: {},
  replaceProviderOn: replacesProvider,
});
