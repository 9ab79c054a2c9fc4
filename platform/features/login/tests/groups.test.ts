import { validate } from "../../../settings/validate";
import type { Sections } from "../../../../tests/support/featureExamples";
import { features } from "../..";
import { keycloak, problemsOf, sectionsWith, wiki } from "./stacks";

const person = (username: string, groups?: readonly string[]) => ({
  username,
  email: `${username}@example.org`,
  ...(groups && { groups }),
});
const me = person("me", ["admins"]);
const authentik = { hostname: "login.example.org", people: [me] };
const withPeople = (...people: readonly object[]) => ({ login: { ...authentik, people } });
const appFor = (groups?: readonly string[]) => ({
  apps: [{ ...wiki, login: { mode: "proxy", ...(groups && { groups }) } }],
});
const tenant = (name: string, more = {}) => ({ tenants: [{ name, memoryGiB: 1, ...more }] });

function warningsOf(more: Sections): readonly string[] {
  const { problems, warnings } = validate(sectionsWith({ login: authentik, ...more }), features);
  expect(problems).toEqual([]);
  return warnings
    .filter(({ path }) => /login|tenants/.test(path))
    .map(({ path, message, fix }) => `${path}: ${message}. Fix: ${fix}`);
}

const noAdministrator = /^login.people: expected a person in the group "admins"/;

it.each<[string, Sections, ...RegExp[]]>([
  ["no people", withPeople(), noAdministrator],
  [
    "the owner in 'admin'",
    withPeople(person("me", ["admin"])),
    noAdministrator,
    /groups\[0]' admins$/,
  ],
  [
    "the owner in 'Admins'",
    withPeople(person("me", ["users", "Admins"])),
    noAdministrator,
    /groups\[1]' admins$/,
  ],
  [
    "groups without a comma",
    withPeople(person("me", ["admins users"])),
    noAdministrator,
    /by commas: admins, users$/,
  ],
  [
    "a misspelt group of an application",
    { ...withPeople(person("me", ["admins", "family"])), ...appFor(["familly"]) },
    /^apps\[0].login.groups: .*"familly".*write "family"/,
  ],
  [
    "a person without the default group",
    { ...withPeople(me, person("bob", ["family"])), ...appFor() },
    /^login.people\[1].groups: .*bob can log in nowhere.*add "users" to/,
  ],
  [
    "a user whom no application admits",
    { ...withPeople(me, person("bob")), ...appFor(["admins"]) },
    /bob can log in nowhere/,
  ],
  [
    "a role for nobody",
    { login: { ...authentik, kubectl: { roles: [{ group: "ops", role: "view" }] } } },
    /^login.kubectl.roles\[0].group: .*"ops"/,
  ],
  ["a tenant without people", tenant("bob"), /^tenants\[0].group: .*"bob", which no person has/],
  [
    "a tenant named admins",
    { login: keycloak, ...tenant("admins") },
    /administers the whole cluster/,
  ],
  ["a tenant named users", { login: keycloak, ...tenant("users") }, /all users of hybrid:login/],
  [
    "the name of local administrators",
    {
      ...withPeople(person("admin", ["admins"])),
      harbor: { hostname: "registry.example.org" },
      apps: [{ use: "synapse", hostname: "matrix.example.org" }],
    },
    /^login.people\[0].username: .*administrator of Harbor and synapse/,
  ],
])("warns of %s", (_, sections, ...expected) => {
  expect(warningsOf(sections)).toEqual(expected.map((one): unknown => expect.stringMatching(one)));
});

it.each<readonly [string, Sections]>([
  ["an owner who is the only person", appFor()],
  ["a user before the first application", withPeople(me, person("bob"))],
  ["a group that only an application reads", withPeople(me, person("bob", ["users", "editors"]))],
  [
    "a person whom only a tenant admits",
    { ...withPeople(me, person("bob", ["bob"])), ...tenant("bob") },
  ],
  ["a tenant that deploys from GitLab", tenant("bob", { gitlab: "peers/bob" })],
  ["a confirmed group of a tenant", tenant("admins", { group: "admins" })],
  ["the groups of another provider", { login: keycloak, ...appFor(["family"]), ...tenant("bob") }],
  ["the name admin without such an account", withPeople(person("admin", ["admins"]))],
  ["an optional second factor", { login: { ...authentik, secondFactor: "optional" } }],
])("accepts %s", (_, sections) => {
  expect(warningsOf(sections)).toEqual([]);
});

it("rejects a second factor beside another provider", () => {
  expect(problemsOf({ login: { ...keycloak, secondFactor: "admins" } })).toContain(
    "login.secondFactor: has no effect",
  );
});
