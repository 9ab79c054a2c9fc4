import { type MigrationStep, retainWhere } from "../step";

/**
 * Up to 0.3.0, a namespace had `retainOnDelete` only while its application had volumes. It can still have their claims,
 * which Kubernetes would delete with it.
 */
export const retainAppNamespaces: MigrationStep = {
  title: "keep the namespace and the volumes of a removed application",
  changes: retainWhere((urn) => urn.includes("hybrid:app:App$kubernetes:core/v1:Namespace::")),
};
