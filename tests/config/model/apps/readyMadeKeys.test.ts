import { readyMadeEntries } from "../../../../platform/readyMade/entries";
import type { ReadyMade } from "../../../../platform/readyMade/entry";
import { podSpec } from "../../../../platform/apps/components/pod";
import { appKeysOf } from "../../../../platform/apps/model/featureKeys";
import { appsIn } from "../../../../platform/apps/model/resolved";
import { type App, frontPort } from "../../../../platform/apps/model/apps";
import { scalesToZero } from "../../../../platform/apps/model/scaleToZero";
import { validate } from "../../../../platform/settings/validate";
import { features } from "../../../../platform/features";
import { exampleInput } from "../../../support/examples";

/* Each ready-made application with each key of a feature: the key has its effect, or the preview names it. */

const keycloak = { provider: { issuer: "https://sso.example.net/realms/main" } };
const authentik = { hostname: "login.example.org" };
const home = exampleInput("home");
const cluster = {
  ...home,
  nodes: (home["nodes"] as readonly object[]).map((node) => ({ ...node, memoryMiB: 65_536 })),
  sharedStorage: { server: "192.168.1.5", path: "/tank/shared" },
};

function preview(use: string, keys: object, sections: object) {
  const { example, openToStrangers } = (readyMadeEntries as Record<string, ReadyMade>)[use] ?? {};
  const isPublic = openToStrangers === undefined || "login" in keys;
  const app = { use, ...(isPublic && { hostname: "app.example.org" }), ...example, ...keys };
  const { settings, problems, warnings } = validate(
    { ...cluster, ...sections, apps: [app] },
    features,
  );
  return { app: settings && appsIn(settings)[0], plans: settings?.features, problems, warnings };
}

interface Case {
  readonly key: string;
  readonly value: unknown;
  readonly sections?: object;
  /** The entries whose program reads the key, or a test of what the platform does for it. */
  readonly effect: string | ((app: App, plans: string) => boolean);
}

const groups = ["family"];
const hasProxy = (app: App): boolean =>
  frontPort(app) !== app.port && /allowedGroups[^\]]*family/.test(JSON.stringify(app.extension));
const serverless = { serverless: { eventing: true } };
const oidc = { key: "login", value: { mode: "oidc", groups } };
const withGraphics = {
  sites: exampleInput("one-vm")["sites"],
  gateway: undefined,
  nodes: (exampleInput("one-vm")["nodes"] as readonly object[]).map((node) => ({
    ...node,
    memoryMiB: 65_536,
    extensions: ["siderolabs/i915"],
  })),
};
const requestsDevice = (app: App): boolean =>
  /"hybrid\.cluster\/(graphics|usb-\w+)":"1"/.test(JSON.stringify(podSpec(app).containers));

const cases: readonly Case[] = [
  {
    key: "login",
    value: { mode: "proxy", groups },
    sections: { login: keycloak },
    effect: hasProxy,
  },
  { ...oidc, sections: { login: keycloak }, effect: "gitea synapse" },
  { key: "login", value: "oidc", sections: { login: keycloak }, effect: "open-webui synapse" },
  {
    ...oidc,
    sections: { login: authentik },
    effect:
      "gitea gitlab immich inventree litellm mediamanager nextcloud open-webui paperless synapse vaultwarden",
  },
  {
    key: "database",
    value: "postgres",
    effect:
      "gitea guacamole immich inventree litellm mediamanager nextcloud open-webui paperless synapse vaultwarden",
  },
  { key: "metrics", value: "/metrics", effect: "" },
  { key: "bucket", value: true, effect: "" },
  { key: "graphics", value: true, sections: withGraphics, effect: requestsDevice },
  {
    key: "usb",
    value: ["/dev/serial/by-id/usb-a"],
    sections: withGraphics,
    effect: requestsDevice,
  },
  { key: "runner", value: true, effect: "gitlab" },
  { key: "registry", value: true, effect: "gitlab" },
  {
    key: "smtp",
    value: true,
    sections: { smtp: { host: "smtp.example.net", from: "cluster@example.org" } },
    effect: "gitea gitlab immich inventree nextcloud paperless vaultwarden",
  },
  { key: "sendsEvents", value: true, sections: serverless, effect: "" },
  { key: "scaleToZero", value: true, sections: serverless, effect: scalesToZero },
  {
    key: "subscribe",
    value: [{ type: "shop.order", path: "/events" }],
    sections: serverless,
    effect: (app, plans) => (plans + JSON.stringify(app.extension)).includes("shop.order"),
  },
  {
    key: "metrics",
    value: "/own-metrics",
    sections: { telemetry: { endpoint: "https://otel.example.org:4318" } },
    effect: (_app, plans) => plans.includes("/own-metrics"),
  },
];

it("has a case for each key of a feature", () => {
  expect(cases.map(({ key }) => key)).toEqual(
    expect.arrayContaining(Object.keys(appKeysOf(features))),
  );
});

it.each(cases)(
  "$key: $value has its effect, or a message (case $#)",
  ({ key, value, sections = {}, effect }) => {
    const silent = Object.keys(readyMadeEntries)
      .map((use) => ({ use, ...preview(use, { [key]: value }, sections) }))
      // The proxy refuses routes that would bypass it.
      .filter(({ problems, warnings }) =>
        [...problems, ...warnings].every(
          ({ path }) => ![`apps[0].${key}`, "apps[0].routes"].includes(path),
        ),
      );
    expect(silent.flatMap(({ problems }) => problems)).toEqual([]);
    const working =
      typeof effect === "string"
        ? (effect.match(/\S+/g) ?? [])
        : silent
            .filter(({ app, plans }) => app && effect(app, JSON.stringify(plans)))
            .map(({ use }) => use);
    expect(silent.map(({ use }) => use).sort()).toEqual(working.toSorted());
    expect(silent.length > 0).toBe(effect !== "");
  },
);

const own = {
  use: undefined,
  name: "wiki",
  image: "ghcr.io/me/wiki:1.4.2",
  port: 80,
  login: "oidc",
};
const restricted = (client: string) => ({
  login: { provider: { ...keycloak.provider, restrictedClients: [client] } },
});
const harbor = { harbor: { hostname: "harbor.example.org" } };
const none = /^$/;

it.each<readonly [string, object, object, RegExp]>([
  ["website", { login: oidc.value }, {}, /^error: .*everyone would get in.*write 'proxy'/],
  ["website", { login: { mode: "oidc", redirects: ["/cb"] } }, restricted("app-website"), /^error/],
  [
    "website",
    { login: "oidc", containers: [{ name: "gate", image: own.image, inheritEnv: true }] },
    {},
    /^warning: .*only your container gate/,
  ],
  ["website", { login: "oidc", containers: [{ name: "sync", image: own.image }] }, {}, /^error/],
  ["jellyfin", { login: "oidc" }, {}, /^warning: .*only its own accounts/],
  ["jellyfin", { login: { mode: "oidc", redirects: ["/sso"] } }, { login: authentik }, none],
  ["immich", { files: { "/etc/immich/config.json": "{}" } }, {}, /^warning: has no effect/],
  ["gitlab", {}, restricted("app-other"), /^error: .*not in admins or users.*add app-gitlab to/],
  ["gitlab", {}, restricted("app-gitlab"), none],
  ["gitea", {}, {}, /only one group/],
  [
    "synapse",
    { files: { "/config/own.yaml": "oidc_providers: []" } },
    {},
    /attribute_requirements/,
  ],
  ["open-webui", { env: { DEFAULT_USER_ROLE: "user" } }, {}, /your DEFAULT_USER_ROLE/],
  ["open-webui", { bucket: true, env: { S3_BUCKET_NAME: "$(S3_BUCKET)" } }, {}, none],
  ["own", own, {}, /^error: .*no setting refers to \$\(OIDC_ALLOWED_GROUPS\)/],
  ["own", { ...own, env: { GROUPS: "$(OIDC_ALLOWED_GROUPS)" } }, {}, none],
  ["website", {}, harbor, /^error: .*Harbor gives.*add harbor to/],
  ["website", {}, { ...harbor, ...restricted("harbor") }, none],
  ["website", {}, { ...harbor, login: authentik }, none],
])("%s with %j and %j reports %s", (use, keys, sections, expected) => {
  const { problems, warnings } = preview(use, keys, { login: keycloak, ...sections });
  const lines = [
    ...problems,
    ...warnings.filter(({ path }) => /^(apps\[0]\.\w+|harbor)$/.test(path)),
  ].map(({ isWarning, message, fix }) => `${isWarning ? "warning" : "error"}: ${message}. ${fix}`);
  expect(lines.join("\n")).toMatch(expected);
});

it("puts the proxy in front of an entry without a login that names only groups", () => {
  const { app } = preview("website", { login: { groups } }, { login: keycloak });
  expect(app && hasProxy(app)).toBe(true);
});

it("says that an own application must ask for the login itself", () => {
  const { plans } = preview("own", own, { login: authentik });
  expect(JSON.stringify(plans)).toContain("wiki: 'login: oidc' keeps nobody out unless");
});

it("gives Synapse a single group that is written without a list", () => {
  const { app } = preview("synapse", { login: { groups: "family" } }, { login: keycloak });
  expect(Object.values(app?.templates ?? {}).join()).toMatch(/"one_of": \[\s*"family"\s*]/);
});

it("gives Synapse the names of groups as text", () => {
  const names = ['a"b\\', "$(ADMIN_PASSWORD)", "Küche"];
  const { app } = preview("synapse", { login: { groups: names } }, { login: keycloak });
  expect(JSON.parse(Object.values(app?.templates ?? {}).join())).toMatchObject({
    oidc_providers: [{ attribute_requirements: [{ one_of: names }] }],
  });
  expect(JSON.stringify(app && podSpec(app).initContainers)).not.toContain("ADMIN_PASSWORD");
});
