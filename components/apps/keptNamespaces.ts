import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { keptNamespaceSuffix } from "../../config/deployed/apps/keptNamespace";
import { objectAt } from "../../config/base/json";
import type { Namespace } from "../../config/base/kubernetes/kinds/builtIn";
import { replacedNode } from "../../config/base/pulumi/replaceRun";
import type { Settings } from "../../config/sections/settings";
import { deployedResources, retainedUrns } from "../../config/base/pulumi/stackState";
import { readsSecretsLabel } from "../secrets/serviceSecret";
import { allDeclared } from "../routing/declarations";

const appNamespace = "hybrid:app:App$kubernetes:core/v1:Namespace::";

/**
 * Keeps the namespace of a removed application whose state lacks `retainOnDelete`. Earlier releases set it only
 * while the entry had volumes, so the namespace can have claims. The engine deletes with the options of the state.
 * This run therefore declares the namespace once more, with the option, and the next one forgets it.
 */
export async function keepRemovedNamespaces(
  settings: Settings,
  opts: pulumi.CustomResourceOptions,
): Promise<void> {
  const [{ namespaces, accepted }, resources] = await Promise.all([
    allDeclared(settings),
    deployedResources(),
  ]);
  const removed = Object.entries(resources)
    .filter(([urn]) => urn.includes(appNamespace))
    .map(([urn, resource]) => {
      const namespace: Namespace = objectAt(resource, "outputs");
      return { urn, name: namespace.metadata?.name ?? "" };
    })
    .filter(({ name }) => !namespaces.has(name));
  if (removed.length === 0 || replacedNode() !== undefined) return;
  const retained = retainedUrns();
  const labels = { ...readsSecretsLabel, "pod-security.kubernetes.io/enforce": "restricted" };
  for (const { urn, name } of removed.filter((namespace) => !retained.has(namespace.urn))) {
    new k8s.core.v1.Namespace(
      `${urn.split(appNamespace)[1] ?? name}${keptNamespaceSuffix}`,
      { metadata: { name, labels } },
      {
        ...opts,
        aliases: [urn],
        retainOnDelete: true,
        dependsOn: accepted?.then<pulumi.Resource[]>(() => []) ?? [],
      },
    );
  }
}
