import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { z } from "zod";
import { readyMadeEntries } from "../../../../platform/readyMade/entries";
import { App } from "../../../../platform/apps/components/app";
import { declareInCode } from "../../../../platform/apps/components/fromTypeScript";
import { lackProblems } from "../../../../platform/apps/components/lacks";
import { appKeysOf } from "../../../../platform/apps/model/featureKeys";
import { featuresUsedBy } from "../../../../platform/plans/needs";
import { appsIn, resolvedAppsOf } from "../../../../platform/apps/model/resolved";
import type { Feature } from "../../../../platform/plans/feature";
import type { JsonObject } from "../../../../base/json";
import { takeoverProblems } from "../../../../platform/apps/deployed/changes";
import { isError } from "../../../../config/problems/problem";
import { features } from "../../../../platform/features";
import { featureWith, settingsWith } from "../../../support/plannedFeatures";
import { record } from "../../../support/record";

const shop = { name: "shop", image: "ghcr.io/me/shop:1.0.0", site: "home", port: 8080 } as const;
const gitea = { use: "gitea", hostname: "git.example.org" } as const;
const login = {
  provider: { issuer: "https://sso.example.net/realms/main", restrictedClients: ["app-gitea"] },
};

it("merges an entry with its ready-made application once", () => {
  const merge = jest.spyOn(readyMadeEntries.gitea, "settings");
  const settings = settingsWith(features, { login, monitoring: {}, serverless: {}, apps: [gitea] });
  expect(appsIn(settings)[0]?.extension?.env).toHaveProperty("PGHOST");
  expect(merge).toHaveBeenCalledTimes(1);
  merge.mockRestore();
});

it("follows code that changes the settings, and keeps the extensions", () => {
  const settings = settingsWith(features, { apps: [{ ...shop, database: true }] });
  for (const app of settings.apps) app.memoryMiB = 99;
  expect(appsIn(settings)).toMatchObject([
    { memoryMiB: 99, extension: { env: { PGUSER: "app_shop" } } },
  ]);
});

it.each([true, "Yes", " postgres ", "PostgreSQL"])(
  "takes 'database: %s' as the database of the ready-made entry",
  (database) => {
    const appsWith = (keys: object) =>
      appsIn(
        settingsWith(features, { apps: [{ use: "synapse", hostname: "m.example.org", ...keys }] }),
      );
    expect(appsWith({ database })).toEqual(appsWith({}));
  },
);

it("switches no feature on for another form of false", () => {
  expect(
    settingsWith(features, { apps: [{ ...shop, database: "no", bucket: "Off" }] }).features,
  ).toBeUndefined();
});

it("counts the login's proxy in the memory of a sleeping application", () => {
  const awake = (keys: object): number => {
    const apps = [{ ...shop, hostname: "shop.example.org", scaleToZero: true, ...keys }];
    return Number(
      /(\d+) MiB when all are awake/.exec(
        JSON.stringify(settingsWith(features, { login, apps })),
      )?.[1],
    );
  };
  expect(awake({ login: "proxy" }) - awake({})).toBe(32);
});

it("lets only sleeping applications and their callers wait for Knative", () => {
  const apps = [
    { ...shop, scaleToZero: true },
    { ...shop, name: "a", calls: ["shop"] },
    { ...shop, name: "b" },
  ];
  const settings = settingsWith(features, { apps });
  expect(resolvedAppsOf(settings).map((one) => featuresUsedBy(one, settings))).toEqual([
    [true],
    [true],
    [false],
  ]);
});

describe("a feature with an application key of its own", () => {
  interface Keys {
    readonly queue?: false | { readonly sizeMiB: number } | undefined;
  }
  const queues: Feature<unknown, Keys> = {
    title: "Queues",
    schema: z.strictObject({}),
    example: "{}",
    charts: [],
    appKeys: {
      queue: z
        .union([z.literal(false), z.strictObject({ sizeMiB: z.int().default(8) })])
        .optional(),
    },
    readyMadeKeys: ({ title }, { own }) => (title === "Gitea" ? { queue: own["queue"] ?? {} } : {}),
    extendApp: ({ queue }) =>
      queue ? { env: { QUEUE_MIB: queue.sizeMiB.toFixed(0) } } : undefined,
    plan: (_, core) => ({
      summary: appsIn<Keys>(core).map(({ extension }) => extension?.env?.["QUEUE_MIB"] ?? ""),
    }),
  };

  it("gets parsed values, and plans with the extended applications", () => {
    const settings = settingsWith(
      { queues },
      { apps: [{ ...shop, queue: { sizeMiB: "1Gi" } }, gitea] },
    );
    expect(settings.features?.[0]?.plan.summary).toEqual(["1024", "8"]);
  });

  it("is known to applications in TypeScript", () => {
    const settings = settingsWith({ queues }, {});
    const written = { ...shop, queue: {} };
    expect(() => declareInCode(written, settings)).toThrow("queue: works only in hybrid:apps");
    expect(declareInCode(gitea, settings).lacks).toMatchObject([
      { key: "queue", feature: "queues" },
    ]);
  });
});

it("gives a feature of 0.3.0 the other applications, and reports its Secret in TypeScript", () => {
  const tiers = featureWith(
    {},
    {
      appKeys: { tier: z.string().default("small") },
      extendApp: (_app, _own, { apps }) => ({
        env: { PORTS: String(apps[0]?.ports?.length) },
        secrets: { KEY: { name: "tier", key: "key" } },
      }),
    },
  );
  const settings = settingsWith({ tiers }, { tiers: {}, apps: [{ use: "syncthing" }] });
  expect(appsIn(settings)[0]?.extension?.env).toEqual({ PORTS: "2" });
  expect(declareInCode(shop, settings).lacks).toEqual([{ feature: "tiers", secrets: ["tier"] }]);
});

it("refuses pods of the program in a namespace with external pods", () => {
  const deployed = [
    { name: "shop", volumes: [], generatedSecrets: [], hasExternalPods: true } as const,
  ];
  const problemsOf = (app: object) =>
    takeoverProblems(deployed, resolvedAppsOf(settingsWith(features, { apps: [app] })));
  expect(problemsOf(shop)).toMatchObject([{ path: "apps[0].workloads" }]);
  expect(problemsOf({ name: "shop", site: "home", workloads: "external" })).toEqual([]);
});

describe("an application in TypeScript", () => {
  const settings = settingsWith(features, { login, monitoring: {} });
  const inState = (kind: string, metadata: JsonObject): JsonObject => ({
    [`hybrid:app:App$kubernetes:core/v1:${kind}::x`]: { outputs: { metadata } },
  });
  const running = inState("Namespace", { name: "gitea" });

  it.each(Object.keys(appKeysOf(features)))("is refused with the key %s", (key) => {
    expect(() => declareInCode({ ...shop, [key]: true }, settings)).toThrow(
      `${key}: works only in hybrid:apps`,
    );
  });

  it.each([
    [gitea, ["database", "login"]],
    [{ ...gitea, database: false, login: "no" }, []],
    [{ use: "radarr", hostname: "radarr.example.org" } as const, ["login"]],
    [{ ...shop, metrics: "/metrics" }, ["metrics"]],
    [shop, []],
  ])("as %j lacks %j", (app, keys) => {
    expect(declareInCode(app, settings).lacks.map(({ key }) => key)).toEqual(keys);
  });

  it.each([
    ["that is new", {}, ["finding", "finding"]],
    ["that already runs", running, ["finding", "finding"]],
    [
      "that had a database",
      { ...running, ...inState("Secret", { namespace: "gitea", name: "database-credentials" }) },
      ["error", "finding"],
    ],
    [
      "that had a login",
      { ...running, ...inState("Secret", { namespace: "gitea", name: "login-app-gitea" }) },
      ["finding", "error"],
    ],
  ])("%s is told of database and login", (_, state, levels) => {
    const problems = lackProblems(declareInCode(gitea, settings), state);
    expect(problems.map(({ finding }) => (finding ? "finding" : "error"))).toEqual(levels);
    expect(problems.every(isError)).toBe(true);
  });

  it("gets the warning in a program without guardApps", async () => {
    const warn = jest.spyOn(pulumi.log, "warn").mockResolvedValue();
    const args = { app: gitea, settings: settingsWith(features, { login }) };
    await record((opts) => new App("gitea", args, opts));
    expect(warn).toHaveBeenCalledWith(expect.stringContaining("'gitea' gets no login"));
    warn.mockRestore();
  });

  it("gets what a feature adds to every application", () => {
    const telemetry: unknown = parse(features["telemetry"]?.example ?? "");
    const both = settingsWith(features, { telemetry, apps: [shop] });
    expect(declareInCode(shop, both).app).toEqual(appsIn(both)[0]);
  });
});
