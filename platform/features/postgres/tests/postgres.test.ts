import { readFileSync } from "node:fs";
import path from "node:path";
import { z } from "zod";
import {
  fixedFeatureProblems,
  fixedFeatureSettings,
} from "../../../../config/deployed/state/features";
import type { Feature } from "../../../plans/feature";
import { isKept } from "../../../../config/model/plans/planObjects";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import { memoryOnOneVps } from "../../../../config/model/cluster/memory";
import { root } from "../../../../base/root";
import type { Settings } from "../../../../config/sections/settings";
import { validate } from "../../../settings/validate";
import { packViolations } from "../../../../tests/features/packViolations";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack } from "../../../../tests/support/featureExamples";
import { ProgramGraph } from "../../../../tests/support/programGraph";
import { postgres } from "..";
import { operatorVersion } from "../chart";
import { connectionOf, type DatabaseRequest, databaseSecret } from "../requests";

const features = { postgres };
const wiki = { name: "wiki", image: "ghcr.io/me/wiki:1.4.2", site: "home", port: 80 };
const atHome = { site: "home" };

const sectionsWith = (database: unknown, example = "hybrid", more: object = {}) => ({
  ...exampleInput(example),
  apps: [{ ...wiki, site: example.includes("vps") ? "vps" : "home", database }],
  ...more,
});

const problemsOf = (sections: Record<string, unknown>): string =>
  validate(sections, features)
    .problems.map((one) => `${one.path}: ${one.message}`)
    .join("\n");

function settingsWith(...args: Parameters<typeof sectionsWith>): Settings {
  const { settings } = validate(sectionsWith(...args), features);
  if (settings === undefined) throw new Error(problemsOf(sectionsWith(...args)));
  return settings;
}

const planOf = ({ features: planned = [] }: Settings) => planned[0]?.plan ?? {};
const objectsOf = (settings: Settings, kind: string) =>
  (planOf(settings).objects ?? []).filter((one) => one.kind === kind);

describe("the key database", () => {
  it.each(["postgres", "PostgreSQL", {}])("enables the feature with %j", (database) => {
    expect(objectsOf(settingsWith(database), "Database")).toMatchObject([
      { spec: { name: "app_wiki", owner: "app_wiki", cluster: { name: "postgres" } } },
    ]);
  });

  it("enables nothing with false", () => {
    expect(settingsWith(false).features).toBeUndefined();
  });

  it.each([
    ["mysql", "hybrid", "apps[0].database: expected 'postgres', true, false, or a map"],
    [{ extension: ["vector"] }, "hybrid", 'did you mean "extensions"'],
    [{ locale: "de_DE" }, "hybrid", "database.locale: expected 'C', or a locale such as"],
    [{ sizeGiB: 20 }, "hybrid", "database.sizeGiB: has no effect in the shared cluster"],
    [atHome, "vps", "database.site: expected a home node that runs workloads"],
    [{ ...atHome, image: "r.example:5000/pg:v18" }, "hybrid", "database.image: expected a tag"],
  ])("rejects %j in the example %s", (database, example, message) => {
    expect(problemsOf(sectionsWith(database, example))).toContain(message);
  });

  it("gives the pod its variables from a Secret, and a way to the cluster; the pack accepts it", async () => {
    const photos = { ...wiki, name: "photos", database: atHome };
    const sections = sectionsWith("postgres", "hybrid", {
      apps: [{ ...wiki, database: "postgres" }, photos],
    });
    const { requests } = await recordStack(sections, features);
    const inWiki = (kind: string): readonly JsonObject[] =>
      requests
        .filter((one) => one.kind === "inputs" && one.type.endsWith(`:${kind}`))
        .map(({ properties }) => properties)
        .filter((one) => textAt(one, "metadata", "namespace") === "wiki");
    const [container] = objectsAt(
      inWiki("Deployment")[0],
      "spec",
      "template",
      "spec",
      "containers",
    );
    expect(objectsAt(container, "env")).toContainEqual({
      name: "DATABASE_URL",
      valueFrom: { secretKeyRef: { name: "database-credentials", key: "url" } },
    });
    expect(inWiki("Secret")).toMatchObject([{ metadata: { name: "database-credentials" } }]);
    const egress = JSON.stringify(valueAt(inWiki("CiliumNetworkPolicy")[0], "spec", "egress"));
    expect(egress.match(/cnpg.io\/cluster":"[^"]+/g)).toEqual(['cnpg.io/cluster":"postgres']);
    const findings = await packViolations(sections, requests, { withAdvice: true });
    // The mocks generate the word "password", which the sources contain.
    const expected = /^monthly-cost-is-shown|stringData\.password is in clear/;
    expect(findings.filter((one) => !expected.test(one))).toEqual([]);
  });
});

describe("a feature that asks for a database", () => {
  const request: DatabaseRequest = { namespace: "forum", extensions: ["pg_trgm"] };
  const account = { apiVersion: "v1", kind: "ServiceAccount" };
  const forum: Feature = {
    title: "Forum",
    schema: z.strictObject({}),
    example: "{}",
    charts: [],
    needs: [postgres],
    plan: () => ({
      namespaces: ["forum"],
      prerequisites: [{ ...account, metadata: { name: "forum", namespace: "forum" } }],
      asks: { postgres: [request] },
    }),
  };

  it("switches PostgreSQL on, and gets its Secret before its other objects", async () => {
    const sections = { ...exampleInput("hybrid"), forum: {} };
    const { requests } = await recordStack(sections, { forum, postgres });
    const first = (kind: string, namespace: string) =>
      requests.find(
        ({ type, properties }) =>
          type.endsWith(`:${kind}`) && textAt(properties, "metadata", "namespace") === namespace,
      );
    expect(first("Database", "databases")?.properties).toMatchObject({
      spec: { name: connectionOf(request).database, extensions: [{ name: "pg_trgm" }] },
    });
    expect(JSON.stringify(first("NetworkPolicy", "databases"))).toContain('["forum"]');
    const secret = first("Secret", "forum");
    expect(secret?.properties).toMatchObject({ metadata: { name: databaseSecret } });
    expect(first("ServiceAccount", "forum")?.dependsOn.join()).toContain(secret?.name);
  });

  it("switches nothing on without its section", () => {
    const { settings } = validate(exampleInput("hybrid"), { forum, postgres });
    expect(settings).toBeDefined();
    expect(settings?.features).toBeUndefined();
  });

  it("follows a provider that it does not need, unless that one follows it", () => {
    const sections = { ...exampleInput("hybrid"), forum: {}, postgres: {} };
    const optional = { ...forum, needs: [] };
    const { settings } = validate(sections, { forum: optional, postgres });
    expect(settings?.features?.map(({ key }) => key)).toEqual(["postgres", "forum"]);
    const circle = { forum: optional, postgres: { ...postgres, needs: [optional] } };
    expect(() => validate(sections, circle)).toThrow("follows itself");
  });
});

describe("the clusters", () => {
  it("has three synchronous instances on three nodes, and one without a budget on one", () => {
    const [three] = objectsOf(settingsWith("postgres"), "Cluster");
    expect(three).toMatchObject({
      spec: { instances: 3, postgresql: { synchronous: { failoverQuorum: true } } },
    });
    const [one] = objectsOf(settingsWith("postgres", "one-vm"), "Cluster");
    expect(one).toMatchObject({ spec: { instances: 1, enablePDB: false } });
    expect(one).not.toHaveProperty("spec.postgresql.synchronous");
    expect([three, one].map((cluster) => cluster && isKept(cluster))).toEqual([true, true]);
  });

  it("lets a drain evict one of three instances, also the primary, and refuses the operator's switchover", () => {
    const forDrains = (settings: Parameters<typeof planOf>[0]) =>
      planOf(settings).prerequisites?.filter(({ kind }) => kind !== "NetworkPolicy");
    const three = settingsWith("postgres");
    expect(objectsOf(three, "Cluster")).toMatchObject([{ spec: { enablePDB: false } }]);
    expect(forDrains(three)).toMatchObject([
      {
        kind: "ValidatingAdmissionPolicy",
        spec: {
          failurePolicy: "Ignore",
          matchConstraints: { resourceRules: [{ resources: ["clusters/status"] }] },
        },
      },
      { kind: "ValidatingAdmissionPolicyBinding", spec: { validationActions: ["Deny"] } },
      { kind: "PodDisruptionBudget", spec: { minAvailable: 2 } },
    ]);
    expect(forDrains(settingsWith("postgres", "one-vm"))).toEqual([]);
    expect(forDrains(settingsWith(atHome))).toEqual([]);
  });

  it("omits the shared cluster if no application uses it", () => {
    expect(objectsOf(settingsWith(atHome), "Cluster")).toMatchObject([
      { metadata: { name: "wiki-db" } },
    ]);
  });

  it("admits only the applications of a cluster to its SQL port", () => {
    const apps = [
      { ...wiki, database: "postgres" },
      { ...wiki, name: "photos", database: atHome },
    ];
    const { prerequisites = [] } = planOf(settingsWith("postgres", "hybrid", { apps }));
    const policies = prerequisites.filter(({ kind }) => kind === "NetworkPolicy");
    const admitted = policies.map((one) => JSON.stringify(one).match(/(?<="values":\[")[^\]]+/g));
    expect(admitted).toEqual([
      ['cnpg-system"', 'wiki"'],
      ['cnpg-system"', 'photos"'],
    ]);
  });

  it("requests at most 700 MiB on a VPS", () => {
    const backup = { bucket: "backups", endpoint: "https://s3.example.net" };
    const on = memoryOnOneVps(settingsWith("postgres", "hybrid", { postgres: { backup } }));
    const added = on.requestsMiB - memoryOnOneVps(settingsWith(undefined)).requestsMiB;
    expect(added).toBeGreaterThan(512);
    expect(added).toBeLessThanOrEqual(700);
  });

  it.each([
    ["postgres", "hybrid", true],
    [atHome, "hybrid", false],
    ["postgres", "home", false],
  ])("reports whether a home application with %j needs a VPS in %s", (database, example, does) => {
    const apps = [{ ...wiki, access: "home", database }];
    const { summary = [] } = planOf(settingsWith(database, example, { apps }));
    expect(summary.join().includes("its database is on a VPS")).toBe(does);
  });
});

describe("a change of a deployed database", () => {
  const image = (tag: string) => ({ ...atHome, image: `ghcr.io/me/pg:${tag}` });
  it.each([
    ["postgres", atHome, ["site"]],
    [atHome, "postgres", ["site"]],
    ["postgres", { locale: "C" }, ["locale"]],
    [image("17.2"), image("18.1"), ["image"]],
    [atHome, { ...atHome, sizeGiB: 5 }, ["sizeGiB"]],
    [image("17.2"), { ...image("17.12-1"), sizeGiB: 50, extensions: ["vector"] }, []],
  ])("from %j to %j is refused for %j", (before, after, keys) => {
    const fixedSettings = fixedFeatureSettings(settingsWith(before).features);
    const urns = ["urn:pulumi:prod::hybrid::hybrid:feature:postgres::hybrid-postgres"];
    const problems = fixedFeatureProblems(settingsWith(after), { fixedSettings, urns });
    expect(problems.map((one) => one.path)).toEqual(keys.map((key) => `apps[0].database.${key}`));
  });
});

describe("a major upgrade of the shared cluster", () => {
  const backup = { bucket: "backups", endpoint: "https://s3.example.net" };
  const at = (version: string, more: object = {}) =>
    settingsWith("postgres", "hybrid", {
      postgres: { backup, image: `ghcr.io/me/pg:${version}`, ...more },
    });
  const urns = ["urn:pulumi:prod::hybrid::hybrid:feature:postgres::hybrid-postgres"];
  const deployed = { fixedSettings: fixedFeatureSettings(at("18.7").features), urns };

  it("is refused without majorUpgrade", () => {
    expect(fixedFeatureProblems(at("19.1"), deployed)).toMatchObject([{ path: "postgres.image" }]);
    expect(fixedFeatureProblems(at("19.1", { majorUpgrade: true }), deployed)).toEqual([]);
    expect(fixedFeatureProblems(at("18.8"), deployed)).toEqual([]);
  });

  it("starts a new folder in the bucket, which the doctor checks", () => {
    expect(objectsOf(at("19.1"), "Cluster")).toMatchObject([
      { spec: { plugins: [{ parameters: { serverName: "postgres-pg19" } }] } },
    ]);
    expect(planOf(at("19.1")).backups?.[0]?.pattern).toMatch(/^\/postgres-pg19\//);
  });
});

it("the drill builds the operator that the program installs", () => {
  const module = readFileSync(path.join(root, "tools/go/cloudnative-pg/go.mod"), "utf8");
  expect(module).toContain(`cloudnative-pg/cloudnative-pg v${operatorVersion}`);
});

it("lets only its application wait for an instance at home", async () => {
  const apps = Object.entries({ photos: atHome, films: atHome, wiki: "postgres" }).map(
    ([name, database]) => ({ ...wiki, name, database }),
  );
  const { requests } = await recordStack({ ...exampleInput("hybrid"), apps }, features);
  const graph = new ProgramGraph(requests.filter(({ kind }) => kind === "inputs"));
  const awaitedBy = ({ name }: { readonly name: string }): readonly string[] =>
    [...graph.dependencyNames(graph.one("App", `hybrid-app-${name}`))].flatMap(
      (one) =>
        /\/(\w+)$/
          .exec(one)
          ?.slice(1)
          .filter((last) => /photos|films/.test(last)) ?? [],
    );
  expect(apps.map(awaitedBy)).toEqual([["photos"], ["films"], []]);
});
