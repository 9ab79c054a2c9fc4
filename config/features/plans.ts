import { isDeepStrictEqual } from "node:util";
import { cleanForm } from "../cleanForm";
import { completeAppIn } from "../planning/apps";
import type { CoreSettings } from "../schema";
import type { EnabledFeature } from "./enabled";
import type { Feature, Features } from "./feature";
import type { PlannedFeature } from "./plan";

/** What a feature adds to the applications of the stack file. The checks report incomplete ones. */
const appExtensionsOf = (feature: Feature, own: unknown, core: CoreSettings) =>
  core.apps
    .filter(
      ({ use, image, site }) => use !== undefined || (image !== undefined && site !== undefined),
    )
    .flatMap((app) => {
      const extension = feature.extendApp?.(completeAppIn(core, app), own, core);
      return extension === undefined ? [] : [{ app: app.name, extension }];
    });

/**
 * The plans of the features with a valid section. Features can ask each other for things in a circle, such as
 * for a database and for alerts. So each one plans without requests first, and again if it has received some.
 *
 * @param features all features, also those that are off
 * @throws Error for a request that a feature must not make
 */
export function plansOf(
  enabled: readonly EnabledFeature[],
  core: CoreSettings,
  features: Features = {},
): readonly PlannedFeature[] {
  const drafts = enabled.flatMap((one) => {
    const { feature, written } = one;
    const { success, data: own } = feature.schema.safeParse(cleanForm(feature.schema, written));
    return success ? [{ ...one, own, draft: feature.plan(own, core, []) }] : [];
  });
  const requests = drafts.flatMap(({ key: from, draft }) =>
    Object.entries(draft.requests ?? {}).flatMap(([to, contents]) => {
      if (Object.hasOwn(features, to)) return contents.map((content) => ({ from, to, content }));
      throw new Error(
        `features/${from}: expected requests to a feature of features/index.ts, got one to "${to}". Fix: correct the key in 'requests' of its plan`,
      );
    }),
  );
  return drafts.map(({ key, feature, needs, own, draft }) => {
    const received = requests.flatMap(({ to, ...request }) => (to === key ? [request] : []));
    const plan = received.length === 0 ? draft : feature.plan(own, core, received);
    if (!isDeepStrictEqual(plan.requests, draft.requests)) {
      throw new Error(
        `features/${key}: its requests depend on those that it receives. Fix: derive 'requests' of its plan from the stack file only`,
      );
    }
    const appExtensions = appExtensionsOf(feature, own, core);
    return {
      key,
      title: feature.title,
      needs,
      own,
      plan,
      ...(appExtensions.length > 0 && { appExtensions }),
    };
  });
}
