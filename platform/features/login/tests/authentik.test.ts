import * as pulumi from "@pulumi/pulumi";
import { parse, type Tags } from "yaml";
import { sizeValues } from "../../../../catalog/values";
import { routeObject } from "../../../plans/components/routeObject";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import { memoryOnOneVps } from "../../../../config/model/cluster/memory";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack } from "../../../../tests/support/featureExamples";
import { authentik } from "../authentik/chart";
import { authentikPods, namespace } from "../requests";
import {
  features,
  keycloak,
  objectsIn,
  planOf,
  problemsOf,
  sectionsWith,
  settingsWith,
  wiki,
} from "./stacks";

const alice = { username: "alice", email: "alice@example.org" };
const login = { hostname: "login.example.org", people: [alice] };
const smtp = { host: "smtp.example.net", username: "$(a) {{ b }}", from: "cluster@example.org" };

const customTags: Tags = [
  ...["!KeyOf", "!Context"].map((tag) => ({ tag, resolve: (text: string) => ({ [tag]: text }) })),
  { tag: "!Find", collection: "seq", resolve: (list) => list },
];

function entriesWith(more: object): readonly JsonObject[] {
  const { objects = [] } = planOf(settingsWith({ login, ...more }));
  const files = objects.find(({ metadata }) => metadata.name === "authentik-blueprint");
  const text = textAt(files as unknown as JsonObject, "data", "blueprint.yaml");
  return objectsAt(parse(text, { customTags, version: "1.1" }) as JsonObject, "entries");
}

const attrsOf = (entries: readonly JsonObject[], id: string) =>
  entries.find((entry) => entry["id"] === id)?.["attrs"];

describe("the section with a host name", () => {
  it("switches PostgreSQL on before it, unlike another provider", () => {
    const keysWith = (section: object) =>
      settingsWith({ login: section }).features?.map(({ key }) => key);
    expect(keysWith(login)).toEqual(["postgres", "login"]);
    expect(keysWith(keycloak)).toEqual(["login"]);
  });

  it.each([
    [{ ...login, ...keycloak }, "login.hostname: has no effect beside 'provider'"],
    [
      { ...login, people: [alice, { ...alice, username: "al" }] },
      "people[1].email: expected another",
    ],
    [{ ...login, people: [{ ...alice, username: "akadmin" }] }, "people[0].username: expected a"],
    [{ ...login, userGroup: "admins" }, "login.userGroup: expected another group"],
  ])("rejects %j", (section, message) => {
    expect(problemsOf({ login: section })).toContain(message);
  });

  it("says that no login works with staging certificates", () => {
    const summaryWith = (environment: string) =>
      planOf(
        settingsWith({ login, certificates: { email: alice.email, environment } }),
      ).summary?.join("\n");
    expect(summaryWith("staging")).toContain("No login works yet");
    expect(summaryWith("production")).not.toContain("No login works yet");
  });

  it("selects no node at home, nor does the operator of its database", () => {
    const settings = settingsWith({ login });
    const plans = JSON.stringify([planOf(settings), planOf(settings, "postgres")]);
    const sites = [...plans.matchAll(/"nodeSelector":\{[^}]*:"(\w+)"\}/g)].map(([, site]) => site);
    expect(new Set(sites)).toEqual(new Set(["vps"]));
  });

  it("lets no visitor name the host of a link", () => {
    const settings = settingsWith({ login });
    const routes = planOf(settings).routes?.map((route) => routeObject(route, settings));
    const filter = { requestHeaderModifier: { remove: ["Forwarded", "X-Forwarded-Host"] } };
    expect(routes).toMatchObject([{ spec: { rules: [{ filters: [filter] }] } }]);
  });

  it("requests at most 1050 MiB of a VPS besides PostgreSQL, and fits the example", () => {
    const { apps } = exampleInput("hybrid");
    const requestsWith = (more: object) =>
      memoryOnOneVps(settingsWith({ apps, ...more })).requestsMiB;
    const added = requestsWith({ login, board: {} }) - requestsWith({ postgres: {} });
    expect(added).toBeGreaterThan(900);
    expect(added).toBeLessThanOrEqual(1_050);
  });

  it("keeps the files of metrics on disk, and the memory of threads small", () => {
    const values = planOf(settingsWith({ login })).releases?.[0]?.values as JsonObject;
    const [mount] = objectsAt(values, "global", "volumeMounts");
    expect(objectsAt(values, "global", "volumes")).toEqual([
      { name: mount?.["name"], emptyDir: {} },
    ]);
    expect(objectsAt(values, "global", "env")).toEqual(
      expect.arrayContaining([
        { name: "PROMETHEUS_MULTIPROC_DIR", value: mount?.["mountPath"] },
        { name: "MALLOC_ARENA_MAX", value: "2" },
        { name: "MALLOC_TRIM_THRESHOLD_", value: "131072" },
      ]),
    );
  });

  it("limits the server to 2 GiB, of which a VPS must have room for one", () => {
    expect(sizeValues(authentik)).toHaveProperty("server.resources.limits.memory", "2048Mi");
    const helmValues = { authentik: { server: { resources: { limits: { memory: "1Gi" } } } } };
    expect(memoryOnOneVps(settingsWith({ login }))).toEqual(
      memoryOnOneVps(settingsWith({ login, helmValues })),
    );
  });
});

describe("the blueprint", () => {
  const group = '!Env "a" \\ b';
  const people = [{ ...alice, name: "no\u2028# 2026-01-01", groups: [group] }];
  const apps = [{ ...wiki, login: { mode: "oidc", groups: [group] } }];
  const entries = entriesWith({ login: { ...login, people }, apps, smtp });

  it("refers only to earlier entries", () => {
    const unknown = entries.flatMap((entry, index) =>
      [...JSON.stringify(entry).matchAll(/"!KeyOf":("(?:[^"\\]|\\.)*")/g)]
        .map(([, id = ""]) => JSON.parse(id) as string)
        .filter((id) => !entries.slice(0, index).some((earlier) => earlier["id"] === id)),
    );
    expect(unknown).toEqual([]);
  });

  it("keeps the texts of the owner, and admits only the named groups", () => {
    expect(entries.find((one) => textAt(one, "identifiers", "username") === "alice")).toMatchObject(
      {
        attrs: { name: people[0]?.name, groups: [{ "!KeyOf": `group ${group}` }] },
      },
    );
    expect(attrsOf(entries, "policy app-wiki")).toEqual({
      expression: String.raw`return ak_is_group_member(request.user, name="!Env \"a\" \\ b")`,
    });
    const superusers = entries.filter((one) => valueAt(one, "attrs", "is_superuser") === true);
    expect(superusers).toMatchObject([{ identifiers: { name: "admins" } }]);
    expect(attrsOf(entries, "group users")).toEqual({ is_superuser: false });
  });

  it("lets a client without redirects return to its own host only", () => {
    const [{ url } = {}] = objectsAt(attrsOf(entries, "provider app-wiki"), "redirect_uris");
    const pattern = new RegExp(`^${url as string}$`);
    const hosts = ["wiki.example.org", "wiki.example.org.example.net", "wikiXexample.org"];
    expect(hosts.filter((host) => pattern.test(`https://${host}/cb`))).toEqual([wiki.hostname]);
  });

  it("ends the session at Authentik when a client logs out", () => {
    expect(attrsOf(entries, "provider app-wiki")).toMatchObject({
      invalidation_flow: ["authentik_flows.flow", ["slug", "default-invalidation-flow"]],
    });
  });

  it("removes the address that Authentik gives to akadmin, and no other", () => {
    expect(entries.filter((one) => valueAt(one, "attrs", "email") === "")).toMatchObject([
      {
        conditions: [
          ["authentik_core.user", ["username", "akadmin"], ["email", "root@example.com"]],
        ],
      },
    ]);
  });

  it("gives the second factor and the groups of each client to Authentik and to the script", () => {
    const more = { login, apps };
    expect(textAt(attrsOf(entriesWith(more), "condition second-factor"), "expression")).toContain(
      'name="admins"',
    );
    const [files] = planOf(settingsWith(more)).objects ?? [];
    expect(
      JSON.parse(textAt(files as unknown as JsonObject, "data", "declared.json")),
    ).toMatchObject({
      clients: { "app-wiki": [group], vault: ["admins"] },
      secondFactor: ["admins", "authentik Admins"],
    });
  });

  it("offers a password reset only with a relay", () => {
    const isReset = (one: JsonObject) =>
      textAt(one, "identifiers", "slug") === "hybrid-reset-password";
    expect(entries.find(isReset)).not.toHaveProperty("state");
    expect(entriesWith({}).find(isReset)).toMatchObject({
      state: "absent",
      conditions: [["authentik_flows.flow", ["slug", "hybrid-reset-password"]]],
    });
  });
});

it("shares generated secrets only in Secrets, and lets an application reach Authentik", async () => {
  const apps = [{ ...wiki, site: "vps", egress: "none", login: "oidc" }];
  const { requests } = await recordStack(sectionsWith({ login, apps, smtp }), features);
  const inClear = JSON.stringify(requests, (_, value: unknown) =>
    pulumi.runtime.isRpcSecret(value) ? "[secret]" : value,
  );
  expect(inClear).not.toMatch(/generated-password|secret of smtpPassword/);
  expect(inClear).toContain("$$(a) {{ b }}");
  expect(JSON.stringify(objectsIn(requests, namespace, "Secret"))).toContain(
    String.raw`\"app-wiki\":\"generated-password\"`,
  );
  const [policy] = objectsIn(requests, "wiki", "CiliumNetworkPolicy");
  expect(objectsAt(policy, "spec", "egress")).toContainEqual({
    toEndpoints: [
      { matchLabels: { "k8s:io.kubernetes.pod.namespace": namespace, ...authentikPods.labels } },
    ],
    toPorts: [{ ports: [{ port: "9000", protocol: "TCP" }] }],
  });
});

it("rotates the secrets of clients and cookies, and changes the pod that applies them", async () => {
  const renderedWith = async (number: number) => {
    const more = {
      login,
      apps: [{ ...wiki, login: "proxy" }],
      keyNumbers: { "login/clients": number },
    };
    const { requests } = await recordStack(sectionsWith(more), features);
    const secretsIn = (name: string): string => JSON.stringify(objectsIn(requests, name, "Secret"));
    const [client, cookie] = ["client", "cookie"].map(
      (key) => new RegExp(`"${key}-secret":"([^"]+)"`).exec(secretsIn("wiki"))?.[1],
    );
    expect(secretsIn(namespace)).toContain(client);
    const pods = objectsIn(requests, namespace, "Deployment").map((one) =>
      valueAt(one, "spec", "template"),
    );
    return { client, cookie, pods };
  };
  const [first, second] = [await renderedWith(1), await renderedWith(2)];
  expect([first.client, first.cookie]).toEqual(["generated-password", "generated-password"]);
  expect([second.client, second.cookie].join()).toMatch(/^\w{64},\w{32}$/);
  expect(second.pods).not.toEqual(first.pods);
});
