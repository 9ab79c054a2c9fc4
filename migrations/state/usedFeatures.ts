/**
 * The URNs that show which features a removed application has used. In a state of 0.3.0, it depends on all features, so
 * its dependencies do not. The passwords that end with it do, in each state.
 */
export const urnsOfUsedFeatures = (
  deletions: readonly { readonly urn: string }[],
): readonly string[] => deletions.map(({ urn }) => urn);
