import { routeObject } from "../../../plans/components/routeObject";
import { objectsOf } from "../../../../config/model/plans/planObjects";
import { validate } from "../../../settings/validate";
import { packViolations } from "../../../../tests/features/packViolations";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack } from "../../../../tests/support/featureExamples";
import { features } from "../..";
import { keycloakIn } from "../kinds/loginClient";

const keycloak = { provider: { issuer: "https://id.example.net/auth/realms/home" } };

const sectionsWith = (own: object, more: object = {}) => ({
  ...exampleInput("hybrid"),
  tenants: [{ name: "alice", memoryGiB: 1 }],
  selfService: own,
  ...more,
});

function plansWith(...args: Parameters<typeof sectionsWith>) {
  const { settings, problems } = validate(sectionsWith(...args), features);
  expect(problems).toEqual([]);
  return settings?.features ?? [];
}

const namesOf = (planned: ReturnType<typeof plansWith>, kind: string): readonly string[] =>
  planned
    .flatMap(({ plan }) => objectsOf(plan))
    .flatMap((one) => (one.kind === kind ? one.metadata.name : []));

it.each([
  [{}, ["postgres", "buckets"], ["databases", "buckets"]],
  [{ database: false }, ["buckets"], ["buckets"]],
  [{ bucket: "no" }, ["postgres"], ["databases"]],
])("%j installs %j before Crossplane", (own, services, kinds) => {
  const planned = plansWith(own);
  const keys = planned.map(({ key }) => key).filter((key) => !/admission|tenants/.test(key));
  expect(keys).toEqual([...services, "selfService"]);
  expect(namesOf(planned, "CompositeResourceDefinition")).toEqual(
    kinds.map((plural) => `${plural}.hybrid.cluster`),
  );
});

it.each([true, false])("with bucket: %j, sandboxes the pages at the S3 host name", (bucket) => {
  const sections = sectionsWith({ bucket }, { buckets: { hostname: "s3.example.org" } });
  const { settings } = validate(sections, features);
  const [route] = settings?.features?.find(({ key }) => key === "buckets")?.plan.routes ?? [];
  if (settings === undefined || route === undefined) throw new Error("no route");
  const header = JSON.stringify({ name: "Content-Security-Policy", value: "sandbox" });
  expect(JSON.stringify(routeObject(route, settings)).includes(header)).toBe(bucket);
});

it("runs the shared PostgreSQL only if the owner needs it", () => {
  expect(namesOf(plansWith({}), "Cluster")).toEqual([]);
  const wiki = { name: "wiki", image: "ghcr.io/me/wiki:1.0.0", site: "home", database: "postgres" };
  expect(namesOf(plansWith({}, { apps: [wiki] }), "Cluster")).toEqual(["postgres"]);
});

it.each([
  [{ loginClient: true }, {}, "selfService.loginClient", "got none"],
  [
    { loginClient: true },
    { login: { hostname: "id.example.org" } },
    "selfService.loginClient",
    "got none",
  ],
  [{ database: false, bucket: false }, {}, "selfService", "at least one"],
])("rejects %j with %j", (own, more, path, text) => {
  const { problems } = validate(sectionsWith(own, more), features);
  expect(problems.map((one) => [one.path, one.message.includes(text)])).toEqual([[path, true]]);
});

it.each([
  ["peers", ["tenants[0].gitlab"]],
  ["peers/bo", []],
])("warns if the group %s contains another tenant's", (gitlab, paths) => {
  const tenants = [
    { name: "alice", memoryGiB: 1, gitlab },
    { name: "bob", memoryGiB: 1, gitlab: "peers/bob" },
  ];
  const { warnings } = validate(sectionsWith({}, { tenants }), features);
  expect(warnings.map(({ path }) => path)).toEqual(paths);
});

it("reads the server and the realm from the issuer", () => {
  expect(keycloakIn(keycloak)).toMatchObject({
    origin: "https://id.example.net",
    basePath: "/auth",
    realm: "home",
  });
  const authentik = { provider: { issuer: "https://id.example.net/application/o/{client}/" } };
  expect(keycloakIn(authentik)).toBeUndefined();
});

it("passes the pack with the provider of Keycloak", async () => {
  const sections = sectionsWith({ loginClient: true }, { login: keycloak });
  const { requests } = await recordStack(sections, features, undefined, {
    "apps:login-vault": "stored secret",
  });
  expect(requests.map(({ name }) => name)).toContainEqual(
    expect.stringMatching(/selfService-keycloak$/),
  );
  expect(await packViolations(sections, requests)).toEqual([]);
});
