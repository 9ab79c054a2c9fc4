import { z } from "zod";
import type { Feature, Features } from "../../../plans/feature";
import type { Plan } from "../../../../config/model/plans/plan";
import { type JsonObject, textAt } from "../../../../base/json";
import type { Settings } from "../../../../config/sections/settings";
import { validate } from "../../../settings/validate";
import { exampleInput } from "../../../../tests/support/examples";
import type { Sections } from "../../../../tests/support/featureExamples";
import type { Request } from "../../../../tests/support/recordProgram";
import { postgres } from "../../postgres";
import { login } from "..";
import { type LoginRequest, loginOf } from "../requests";

const wanted: readonly LoginRequest[] = [
  {
    mode: "oidc",
    client: "board",
    title: "Board",
    namespace: "board",
    redirectUris: ["https://board.example.org/callback"],
  },
  {
    mode: "proxy",
    client: "flows",
    title: "Flows",
    hostname: "flows.example.org",
    service: { namespace: "board", name: "flows", port: 8080 },
    groups: ["admins"],
  },
];

/** A feature that uses the login in both ways. */
const board: Feature = {
  title: "Board",
  schema: z.strictObject({}),
  example: "{}",
  charts: [],
  plan: (_own, _core, _requests, enabled) => ({
    namespaces: ["board"],
    asks: { login: wanted },
    summary: [loginOf(enabled, "board")?.issuer ?? "no login"],
  }),
};

export const features: Features = { board, login, postgres };
export const keycloak = {
  provider: {
    issuer: "https://sso.example.net/realms/main",
    restrictedClients: ["app-wiki", "app-vaultwarden"],
  },
};
export const wiki = {
  name: "wiki",
  image: "ghcr.io/me/wiki:1.4.2",
  site: "home",
  port: 8080,
  hostname: "wiki.example.org",
};

export const sectionsWith = (more: Sections, example = "hybrid"): Sections => ({
  ...exampleInput(example),
  apps: [],
  ...more,
});

export const problemsOf = (more: Sections, example?: string): string =>
  validate(sectionsWith(more, example), features)
    .problems.map(({ path, message, fix }) => `${path}: ${message}. Fix: ${fix}`)
    .join("\n");

export function settingsWith(more: Sections, example?: string): Settings {
  const { settings } = validate(sectionsWith(more, example), features);
  if (settings === undefined) throw new Error(problemsOf(more, example));
  return settings;
}

export const planOf = ({ features: planned = [] }: Settings, key = "login"): Plan =>
  planned.find((one) => one.key === key)?.plan ?? {};

/** The inputs of the objects of a kind in a namespace. */
export const objectsIn = (
  requests: readonly Request[],
  namespace: string,
  kind: string,
): readonly JsonObject[] =>
  requests
    .filter((one) => one.kind === "inputs" && one.type.endsWith(`:${kind}`))
    .map(({ properties }) => properties)
    .filter((one) => textAt(one, "metadata", "namespace") === namespace);
