import { type MigrationStep, retainWhere } from "../step";

const patch =
  "hybrid:cluster:ClusterNetwork$kubernetes:gateway.networking.k8s.io/v1:GatewayClassPatch::";

/** 0.7.0 wrote the patch without `retainOnDelete`. The provider cannot delete it once Helm has deleted the class. */
export const retainGatewayClassPatch: MigrationStep = {
  title: "leave the GatewayClass to Cilium's chart",
  changes: retainWhere((urn) => urn.includes(patch) && urn.endsWith("-gateway-class")),
};
