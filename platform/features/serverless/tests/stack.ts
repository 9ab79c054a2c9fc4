import { features } from "../..";
import { objectsOf } from "../../../../config/model/plans/planObjects";
import { type JsonObject, textAt } from "../../../../base/json";
import type { Settings } from "../../../../config/sections/settings";
import { validate } from "../../../settings/validate";
import { exampleInput } from "../../../../tests/support/examples";
import type { Sections } from "../../../../tests/support/featureExamples";
import { recordApps } from "../../../../tests/support/recordApps";

export const login = { provider: { issuer: "https://sso.example.net/realms/main" } };

export const app = (name: string, more: object = {}) => ({
  name,
  image: `ghcr.io/me/${name}:1.4.2`,
  site: "home",
  port: 8080,
  ...more,
});

export const sleeper = (more: object = {}) =>
  app("api", { hostname: "api.example.org", scaleToZero: true, ...more });

export const sectionsWith = (more: Sections): Sections => ({
  ...exampleInput("hybrid"),
  apps: [],
  ...more,
});

export const problemsOf = (
  more: Sections,
  kind: "problems" | "warnings" = "problems",
): readonly string[] =>
  validate(sectionsWith(more), features)
    [kind].filter(({ path }) => /^(apps|serverless)/.test(path))
    .map(({ path, message }) => `${path}: ${message}`);

export function settingsWith(more: Sections): Settings {
  const { settings, problems } = validate(sectionsWith(more), features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

/** The objects of the plans and of the applications. */
export const objectsWith = async (settings: Settings): Promise<readonly JsonObject[]> => [
  ...((settings.features ?? []).flatMap(({ plan }) => objectsOf(plan)) as unknown as JsonObject[]),
  ...(await recordApps(settings)),
];

export const ofKind = (
  objects: readonly JsonObject[],
  kind: string,
  namespace?: string,
): readonly JsonObject[] =>
  objects.filter(
    (one) =>
      one["kind"] === kind &&
      (namespace === undefined || textAt(one, "metadata", "namespace") === namespace),
  );
