import { isDeepStrictEqual } from "node:util";
import type { ResolvedApp } from "../apps/app";
import { extendBy, resolveApps } from "../apps/resolve";
import { knownAppsOf } from "../apps/resolved";
import type { CoreSettings } from "../../sections/settings";
import { type EnabledFeature, withSections } from "./enabled";
import type { EnabledSection, Feature, Features } from "./feature";
import type { FeatureRequest, Plan, PlannedFeature } from "./plan";
import { relationsOf, withFormerRequests } from "./relations";

const appExtensionsOf = (key: string, apps: readonly ResolvedApp[]) =>
  apps.flatMap(({ app, extensions }) =>
    extensions.flatMap((one) =>
      one.key === key ? { app: app.name, extension: one.extension } : [],
    ),
  );

/** Each feature after those that it follows. @throws Error for a circle */
function inOrder(planned: readonly PlannedFeature[]): readonly PlannedFeature[] {
  const withNeeds = (one: PlannedFeature, trail: readonly string[]): readonly PlannedFeature[] => {
    if (trail.includes(one.key)) {
      throw new Error(
        `features/${one.key}: follows itself: ${[...trail, one.key].join(", ")}. Fix: remove one of these needs or requests`,
      );
    }
    const earlier = planned.filter(({ key }) => one.needs?.includes(key));
    return [...earlier.flatMap((other) => withNeeds(other, [...trail, one.key])), one];
  };
  return [...new Set(planned.flatMap((one) => withNeeds(one, [])))];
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
        `features/${from}: expected requests to a feature of features/index.ts, got one to "${to}". Fix: correct the key in the requests of its plan`,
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
  const sections = withSections(enabled).map((one) => ({
    ...one,
    own: one.feature.withDefaults?.(one.own, core) ?? one.own,
  }));
  const apps = knownAppsOf(core) ?? resolveApps(core, extendBy(sections, core));
  const planOf = (
    { feature, own }: { readonly feature: Feature; readonly own: unknown },
    received: readonly FeatureRequest[] = [],
    others: readonly EnabledSection[] = sections,
  ): Plan => withFormerRequests(feature.plan(own, core, received, others));
  let drafts = sections.map((one) => ({
    ...one,
    received: [] as readonly FeatureRequest[],
    plan: planOf(one),
  }));
  let requests = requestsOf(drafts, features);
  for (let round = 0; ; round += 1) {
    const next = drafts.map((one) => {
      const received = requests.flatMap(({ to, ...request }) => (to === one.key ? [request] : []));
      if (isDeepStrictEqual(received, one.received)) return one;
      if (round > drafts.length) {
        throw new Error(
          `features/${one.key}: its requests change with their own effects. Fix: derive the requests of its plan from the stack file only`,
        );
      }
      return { ...one, received, plan: planOf(one, received) };
    });
    if (next.every((one, index) => one === drafts[index])) break;
    drafts = next;
    requests = requestsOf(drafts, features);
  }
  const planned = drafts.map(({ key, feature, needs, own, plan, received }) => {
    const appExtensions = appExtensionsOf(key, apps);
    const providers = drafts
      .filter((one) => relationsOf(one.feature).precedesRequesters && one.key !== key)
      .map((one) => one.key)
      .filter((provider) => requests.some(({ from, to }) => from === key && to === provider));
    const followed = (plan.follows ?? []).filter((other) =>
      drafts.some((one) => one.key === other),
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
    planned.map((one) => {
      const feature = features[one.key];
      if (feature === undefined || !relationsOf(feature).readsPlans) return one;
      return { ...one, plan: planOf({ ...one, feature }, one.received, planned) };
    }),
  );
}
