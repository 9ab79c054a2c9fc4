import { type ContainerSize, size } from "../../../catalog/chart";
import { resourcesOf } from "../../../catalog/values";
import type { PlannedPods } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { containerSecurity, nonRootPod } from "../../../base/kubernetes/containerSecurity";
import type { Site } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { packages } from "./chart";

/** A package of Crossplane, which runs as one pod. */
export interface Package {
  readonly kind: "Function" | "Provider";
  readonly name: string;
  readonly image: string;
  readonly size: ContainerSize;
}

export const templating: Package = {
  kind: "Function",
  name: "function-go-templating",
  image: packages.function,
  size: size(10, 32, 192),
};

export const keycloakProvider: Package = {
  kind: "Provider",
  name: "provider-keycloak",
  image: packages.keycloak,
  size: size(20, 192, 1_024),
};

/** What the Pod Security Standard `restricted` requires of a container. */
export const restricted = containerSecurity({ writableRoot: true });

export function packageObjects(crossplanePackage: Package, site: Site): readonly PlannedObject[] {
  const { kind, name } = crossplanePackage;
  const container = {
    name: "package-runtime",
    resources: resourcesOf(crossplanePackage.size),
    securityContext: restricted,
  };
  const pod = {
    nodeSelector: onSite(site),
    securityContext: nonRootPod(2_000),
    containers: [container],
  };
  return [
    {
      apiVersion: "pkg.crossplane.io/v1beta1",
      kind: "DeploymentRuntimeConfig",
      metadata: { name },
      spec: { deploymentTemplate: { spec: { selector: {}, template: { spec: pod } } } },
    },
    {
      apiVersion: "pkg.crossplane.io/v1",
      kind,
      metadata: { name, annotations: { "pulumi.com/waitFor": "condition=Healthy" } },
      spec: { package: crossplanePackage.image, runtimeConfigRef: { name } },
    },
  ];
}

export const podsOf = ({ name, size: used }: Package): PlannedPods => ({
  name,
  placement: "home",
  size: used,
});
