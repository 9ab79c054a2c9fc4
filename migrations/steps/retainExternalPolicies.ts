import { type MigrationStep, retainWhere } from "../step";

const secret = "hybrid:app:App$kubernetes:core/v1:Secret::";
const policy = "hybrid:app:App$kubernetes:cilium.io/v2:CiliumNetworkPolicy::";

/** Up to 0.8.0, a removal deleted the policy of `workloads: external`. Only such an application has this Secret. */
export const retainExternalPolicies: MigrationStep = {
  title: "keep the network policy of pods from Git or Helm",
  changes(resources) {
    const policies = resources
      .filter(({ urn }) => urn.includes(secret) && urn.endsWith(".variables"))
      .map(({ urn }) => urn.replace(secret, () => policy).replace(/\.variables$/, "-policy"));
    return retainWhere((urn) => policies.includes(urn))(resources);
  },
};
