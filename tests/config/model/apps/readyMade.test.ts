import { readFileSync } from "node:fs";
import path from "node:path";
import { registry } from "../../../../catalog/registry";
import { readyMadePage, withReadyMadeTable } from "../../../../cli/schema/readyMadeTable";
import { stackSchemaOf } from "../../../../platform/settings/schema";
import { completeAppIn } from "../../../../platform/apps/model/apps";
import { storedSecretKeys } from "../../../../platform/apps/model/storedSecrets";
import { loginModeOf } from "../../../../platform/apps/model/readyMadeSettings";
import { root } from "../../../../base/root";
import { validate } from "../../../../platform/settings/validate";
import { valueAt } from "../../../../base/values";
import { features } from "../../../../platform/features";
import { packViolations } from "../../../features/packViolations";
import { exampleInput } from "../../../support/examples";
import { recordStack } from "../../../support/featureExamples";
import { problemsWith, settingsWith } from "../../../support/plannedFeatures";
import {
  entries,
  everyEntrySettings,
  login,
  nodes,
  policy,
  safe,
  sharedStorage,
  smallest,
  smtp,
} from "../../../support/readyMade";
import { settingsInput } from "../../../support/settings";

/* What holds for every file of `platform/readyMade/`. */

const pathsOf = (sections: object): readonly string[] =>
  validate(settingsInput({ nodes, sharedStorage, ...sections }), features).problems.map(
    ({ path: key }) => key,
  );

const resolved = (app: object, sections: object = {}) => {
  const settings = settingsWith(features, { apps: [app], ...sections });
  return { settings, app: settings.apps.map((one) => completeAppIn(settings, one))[0] };
};

it("has the clean form of the schema in each entry", () => {
  for (const { setupScript: _script, ...settings } of everyEntrySettings()) {
    // The keys of the registry's secrets have a dot, so that no owner has them.
    const isRegistry = settings.image === registry.image;
    const app = { name: "app", ...settings, ...(isRegistry && { secrets: {} }) };
    const { data, error } = stackSchemaOf(features).core.shape.apps.safeParse([app]);
    expect({ image: app.image, issues: error?.issues }).toEqual({ image: app.image });
    // `completeAppIn` adds no default of the schema.
    expect(data).toEqual([app]);
  }
});

it("has each repository in one entry, and the current table in the docs", () => {
  const repositories = entries.flatMap(([, entry]) => entry.repositories);
  expect(repositories).toEqual([...new Set(repositories)]);
  expect(repositories.filter((one) => !/^[a-z0-9-]+(\.[a-z0-9-]+)+\/[\w./-]+$/.test(one))).toEqual(
    [],
  );
  // Fix: make schema
  expect(readFileSync(path.join(root, readyMadePage), "utf8")).toBe(withReadyMadeTable());
});

describe.each(entries)("the ready-made application %s", (use, entry) => {
  it("needs no other application, and stands for its own image", () => {
    const { app } = resolved(safe(use, entry, false), { nodes, sharedStorage });
    expect(entry.repositories).toContain(app?.image.split(":")[0]);
    const { secret } = entry.firstLogin ?? {};
    expect([undefined, ...Object.keys(app?.secrets ?? {})]).toContain(secret);
  });

  it("gets a public host name only if strangers cannot control it", () => {
    const refused = entry.openToStrangers === undefined ? [] : ["apps[0].hostname"];
    const app = { ...smallest(use, entry), access: "public" };
    expect(pathsOf({ apps: [app] })).toEqual(refused);
    expect(pathsOf({ apps: [{ ...app, login: false }], login })).toEqual(refused);
    expect(pathsOf({ apps: [app], login })).toEqual(
      loginModeOf(entry.login) === "proxy" ? [] : refused,
    );
  });
});

describe.each([
  ["without other services", { sharedStorage }],
  ["with the login and a relay", { sharedStorage, login, smtp }],
])("all ready-made applications in one cluster %s", (_title, services) => {
  const apps = entries.map(([use, entry]) => safe(use, entry, "login" in services));
  const sections = settingsInput({ nodes, apps, policy, ...services });

  it("pass the checks and the policy pack, and refer only to variables that they have", async () => {
    const { settings, problems, warnings } = validate(sections, features);
    // Only the owner knows whether a database exists already, so the warning about its site stays.
    const ofApps = warnings.filter(({ path }) => /^apps(?!\[\d+]\.database$)/.test(path));
    expect([...problems, ...ofApps]).toEqual([]);
    const keys = [
      ...storedSecretKeys({ apps: settings?.apps ?? [] }),
      ...entries.map(([use]) => `login-app-${use}`),
      "login-vault",
    ];
    const stored = Object.fromEntries(keys.map((key) => [`apps:${key}`, `stored-as-${key}`]));
    const { requests } = await recordStack(sections, features, undefined, stored);
    expect(await packViolations(sections, requests)).toEqual([]);

    const pods = requests.filter(
      ({ type, name }) => type.endsWith(":Deployment") && name.includes("-app-"),
    );
    expect(pods).toHaveLength(entries.length);
    const unknown = pods.flatMap(({ name, properties }) => {
      const text = JSON.stringify(properties);
      const names = [...text.matchAll(/(?<!\$)\$\(([A-Z]\w+)\)/g)].map(
        ([, variable = ""]) => variable,
      );
      return names
        .filter((one) => !text.includes(`"name":"${one}"`))
        .map((one) => `${name}: ${one}`);
    });
    const unfilled = requests
      .filter(({ type, name }) => type.endsWith(":ConfigMap") && name.endsWith("-templates"))
      .flatMap(
        ({ properties }) => JSON.stringify(properties).match(/\$\([A-Z]\w+(\|json)?\)/g) ?? [],
      );
    expect([...unknown, ...unfilled]).toEqual([]);
  });
});

describe("the keys of an entry", () => {
  const gitea = { use: "gitea", hostname: "git.example.org" };
  const keysOf = (app: object, sections?: object) =>
    resolved(app, sections).settings.features?.map(({ key }) => key) ?? [];

  it.each(["home", "vps"])("work in the example %s", (name) => {
    const apps = [gitea, { use: "syncthing", hostname: "sync.example.org" }];
    expect(validate({ ...exampleInput(name), apps }, features).problems).toEqual([]);
  });

  it.each(["one-vps", "vps"])("need no section for home in the example %s", (name) => {
    const apps = [{ use: "website", hostname: "site.example.org" }];
    const { settings } = validate({ ...exampleInput(name), apps }, features);
    expect(settings?.apps.map((app) => completeAppIn(settings, app).site)).toEqual(["vps"]);
  });

  it("switch PostgreSQL on, but not the login", () => {
    expect(keysOf(gitea)).toEqual(["postgres"]);
    expect(resolved(gitea).app?.volumes).toEqual({ "/var/lib/gitea": 50, "/etc/gitea": 1 });
  });

  it.each([
    { database: false },
    { env: ["GITEA__DATABASE__DB_TYPE=mysql"] },
    { files: { "/etc/gitea/app.ini": "" } },
  ])("give Gitea no database with %j", (own) => {
    expect(keysOf({ ...gitea, ...own })).toEqual([]);
    expect(resolved({ ...gitea, ...own }).app).not.toHaveProperty("setup");
  });

  it.each([
    [{}, { mode: "oidc", redirects: ["/user/oauth2/login/callback"] }],
    [{ login: "oidc" }, { mode: "oidc", redirects: ["/user/oauth2/login/callback"] }],
    [
      { login: { groups: ["family"] } },
      { mode: "oidc", redirects: ["/user/oauth2/login/callback"], groups: ["family"] },
    ],
    [{ login: "proxy" }, "proxy"],
    [{ login: false }, false],
    [{ hostname: undefined }, undefined],
  ])("with the login, %j gives %j", (own, expected) => {
    const { app } = resolved({ ...gitea, ...own }, { login });
    expect(valueAt(app, "login")).toEqual(expected);
    expect(app?.setup?.some(({ name }) => name === "login")).toBe(loginModeOf(expected) === "oidc");
  });

  it("keep the other volumes, secrets and files beside the owner's", () => {
    const own = {
      volumes: { "/extra": 1 },
      env: { ADMIN_PASSWORD: "x" },
      files: { "/config/homeserver.yaml": "" },
    };
    const { app } = resolved({ use: "synapse", hostname: "matrix.example.org", ...own });
    expect(app).toMatchObject({
      volumes: { "/data": 20, "/extra": 1 },
      env: { SYNAPSE_CONFIG_PATH: "/config" },
    });
    expect([app?.secrets, app?.templates]).toEqual([{}, {}]);
  });

  it.each([
    [{ use: "synapse" }, "apps[0].hostname: is missing, expected the host name of Synapse"],
    [{ use: "element" }, "apps[0].env.HOMESERVER_URL: is missing"],
    [{ use: "guacamole" }, "apps[0].egress: is missing, expected the computers"],
    [{ use: "paperless", database: false }, "apps[0].database: expected PostgreSQL"],
  ])("name what %j lacks", (app, message) => {
    expect(problemsWith(features, { apps: [app] })).toEqual([expect.stringContaining(message)]);
  });

  it("need the features for a database, except those of Gitea", () => {
    expect(problemsWith(undefined, { apps: [gitea, { use: "paperless" }] })).toEqual([
      expect.stringContaining("apps[1].use: expected an application without a database"),
    ]);
  });
});
