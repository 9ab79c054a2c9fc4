import { isDeepStrictEqual } from "node:util";
import type { ResolvedApp } from "../apps/model/app";
import { extendBy, resolveApps } from "../apps/model/resolve";
import { knownAppsOf } from "../apps/model/resolved";
import type { CoreSettings } from "../../config/sections/settings";
import { type EnabledFeature, withSections } from "./enabled";
import type { EnabledSection, Feature, Features } from "./feature";
import type { FeatureRequest, Plan, PlannedFeature } from "../../config/model/plans/plan";
import { relationsOf } from "./relations";

const appExtensionsOf = (key: string, apps: readonly ResolvedApp[]) =>
  apps.flatMap(({ app, extensions }) =>
    extensions.flatMap((ofFeature) =>
      ofFeature.key === key ? { app: app.name, extension: ofFeature.extension } : [],
    ),
  );

/** Each feature after those that it follows. @throws Error for a circle */
function inOrder(planned: readonly PlannedFeature[]): readonly PlannedFeature[] {
  const withNeeds = (
    feature: PlannedFeature,
    trail: readonly string[],
  ): readonly PlannedFeature[] => {
    if (trail.includes(feature.key)) {
      throw new Error(
        `platform/features/${feature.key}: follows itself: ${[...trail, feature.key].join(", ")}. Fix: remove one of these needs or requests`,
      );
    }
    const earlier = planned.filter(({ key }) => feature.needs?.includes(key));
    return [...earlier.flatMap((other) => withNeeds(other, [...trail, feature.key])), feature];
  };
  return [...new Set(planned.flatMap((feature) => withNeeds(feature, [])))];
}

interface Request extends FeatureRequest {
  readonly to: string;
}

const requestsOf = (
  drafts: readonly Pick<PlannedFeature, "key" | "plan">[],
  features: Features,
): readonly Request[] =>
  drafts.flatMap(({ key: from, plan }) =>
    Object.entries<readonly unknown[]>(plan.asks ?? {}).flatMap(([to, contents]) => {
      if (Object.hasOwn(features, to)) return contents.map((content) => ({ from, to, content }));
      throw new Error(
        `platform/features/${from}: expected requests to a feature of platform/features/index.ts, got one to "${to}". Fix: correct the key in the requests of its plan`,
      );
    }),
  );

/**
 * The plans of the features with a valid section. Features can ask each other for things in a circle, such as
 * for a database and for alerts. So each one plans without requests first, and again until it has all that it receives.
 *
 * @param features all features, also those that are off
 * @throws Error for a request that a feature must not make
 */
export function plansOf(
  enabled: readonly EnabledFeature[],
  core: CoreSettings,
  features: Features = {},
): readonly PlannedFeature[] {
  const sections = withSections(enabled).map((section) => ({
    ...section,
    own: section.feature.withDefaults?.(section.own, core) ?? section.own,
  }));
  const apps = knownAppsOf(core) ?? resolveApps(core, extendBy(sections, core));
  const planOf = (
    { feature, own }: { readonly feature: Feature; readonly own: unknown },
    received: readonly FeatureRequest[] = [],
    others: readonly EnabledSection[] = sections,
  ): Plan => feature.plan(own, core, received, others);
  let drafts = sections.map((section) => ({
    ...section,
    received: [] as readonly FeatureRequest[],
    plan: planOf(section),
  }));
  let requests = requestsOf(drafts, features);
  for (let round = 0; ; round += 1) {
    const next = drafts.map((draft) => {
      const received = requests.flatMap(({ to, ...request }) =>
        to === draft.key ? [request] : [],
      );
      if (isDeepStrictEqual(received, draft.received)) return draft;
      if (round > drafts.length) {
        throw new Error(
          `platform/features/${draft.key}: its requests change with their own effects. Fix: derive the requests of its plan from the stack file only`,
        );
      }
      return { ...draft, received, plan: planOf(draft, received) };
    });
    if (next.every((draft, index) => draft === drafts[index])) break;
    drafts = next;
    requests = requestsOf(drafts, features);
  }
  const planned = drafts.map(({ key, feature, needs, own, plan, received }) => {
    const appExtensions = appExtensionsOf(key, apps);
    const providers = drafts
      .filter((draft) => relationsOf(draft.feature).precedesRequesters && draft.key !== key)
      .map((draft) => draft.key)
      .filter((provider) => requests.some(({ from, to }) => from === key && to === provider));
    const followed = (plan.follows ?? []).filter((other) =>
      drafts.some((draft) => draft.key === other),
    );
    return {
      key,
      title: feature.title,
      needs: [...new Set([...needs, ...providers, ...followed])],
      own,
      plan,
      ...(feature.publishedPorts && { publishedPorts: feature.publishedPorts(own) }),
      ...(received.length > 0 && { received }),
      ...(appExtensions.length > 0 && { appExtensions }),
    };
  });
  return inOrder(
    planned.map((plannedFeature) => {
      const feature = features[plannedFeature.key];
      if (feature === undefined || !relationsOf(feature).readsPlans) return plannedFeature;
      return {
        ...plannedFeature,
        plan: planOf({ ...plannedFeature, feature }, plannedFeature.received, planned),
      };
    }),
  );
}
