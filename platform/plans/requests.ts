import type { FeatureRequest, PlannedFeature, Requests } from "../../config/model/plans/plan";

/** What the other features ask of a provider: the third argument of its `plan`. */
export type Received<Key extends keyof Requests> = readonly FeatureRequest<Requests[Key]>[];

/** The requests that a provider has planned with; none while it is off. */
export const receivedBy = <Key extends keyof Requests>(
  provider: Key,
  { features = [] }: { readonly features?: readonly PlannedFeature[] | undefined },
): Received<Key> => (features.find(({ key }) => key === provider)?.received ?? []) as Received<Key>;

export const contentsOf = <Content>(
  requests: readonly FeatureRequest<Content>[],
): readonly Content[] => requests.map(({ content }) => content);
