import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { applyOverrides, readOverrides } from "../../../cli/deploy/guard/overrides";
import type { Plan } from "../../../cli/deploy/guard/plan";
import { readPlan } from "../../../cli/deploy/guard/readPlan";
import { overrideEntries } from "../../../cli/deploy/guard/summary";
import { violations } from "../../../cli/deploy/guard/violations";
import { guardPlan } from "../../../cli/deploy/up/guard";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../base/json";
import { recordedText } from "../../support/recordedState";

/* Plans that delete some resources of the state of release 0.3.0. */

const today = "2027-01-01";
const recorded = objectsAt(
  JSON.parse(recordedText("f328bef9", "state.json")) as Json,
  "deployment",
  "resources",
)
  .filter((one) =>
    /:(app:App|feature:(admission|postgres|login|buckets|tenants|harbor))/.test(textAt(one, "urn")),
  )
  .map(({ outputs: _outputs, ...one }) => one);

/** @param deleted matches the names of the resources @param change of each deleted one */
function planOf(deleted: RegExp, warnings: readonly string[] = [], change: JsonObject = {}): Plan {
  const steps = recorded.map((state) => {
    const urn = textAt(state, "urn");
    return deleted.test(urn.split("::").at(-1) ?? "")
      ? { op: "delete", urn, oldState: { ...state, ...change } }
      : { op: "same", urn, oldState: state, newState: state };
  });
  const diagnostics = warnings.map((text) => ({
    severity: "warning",
    message: `warning: ${text}\n`,
  }));
  return readPlan(JSON.stringify({ steps, diagnostics, changeSummary: {} }));
}

const rulesOf = (plan: Plan): readonly string[] =>
  violations(plan, today).map(({ rule, name }) => `${rule} ${name}`);

const git = /^hybrid-(app-git|postgres-git|login-client-app-git)/;
const removedGit = "Application 'git' is removed.\n  What stays: its database.";

it.each<[string, RegExp, readonly string[]]>([
  ["an application with volumes, a database and a login", git, ["removal git"]],
  ["an application with a shared directory", /^hybrid-app-jellyfin/, ["removal jellyfin"]],
  ["a feature", /^hybrid-(harbor|postgres-harbor|login-client-harbor)/, ["removal hybrid:harbor"]],
  ["a tenant", /^hybrid-(tenants|buckets-\w+)-tenant-alice/, ["removal tenant-alice"]],
  ["Gatekeeper with its namespace", /^hybrid-admission-gatekeeper/, ["removal gatekeeper-system"]],
  [
    "a release whose namespace stays",
    /^hybrid-admission-gatekeeper$/,
    ["protected hybrid-admission-gatekeeper"],
  ],
  ["the last user of PostgreSQL", /^hybrid-(app-git|postgres)/, ["removal git"]],
  [
    "an application and a provider that it does not use",
    /^hybrid-(app-jellyfin|buckets)/,
    ["removal hybrid:buckets", "removal jellyfin"],
  ],
  ["a volume", /^hybrid-app-git-etc-gitea$/, ["partial-removal git"]],
  ["a generated secret", /^hybrid-app-git-SECRET_KEY$/, ["partial-removal git"]],
  ["a database", /^hybrid-(app-git-database-credentials|postgres-git)$/, ["partial-removal git"]],
  ["a proxy", /^hybrid-login-cookie-app-prowlarr$/, ["partial-removal prowlarr"]],
  ["digest salts", /-digest-salt$/, []],
  ["a shared directory", /^hybrid-app-jellyfin-shared-/, []],
  ["client secrets that stored ones replace", /^hybrid-login-client-/, []],
  ["the key of Authentik", /^hybrid-login-secret-key$/, ["protected hybrid-login-secret-key"]],
  ["a namespace that the migration retains", /^hybrid-app-www/, []],
])("the deletion of %s gets its verdict", (_, deleted, rules) => {
  expect(rulesOf(planOf(deleted))).toEqual(rules);
});

it("an application without data and secrets needs no override, unless it leaves pods", () => {
  const plan = planOf(/^hybrid-app-www/, [], { retainOnDelete: true });
  expect(rulesOf(plan)).toEqual([]);
  const inputs = { app: "www", literals: {} };
  expect(rulesOf(planOf(/^hybrid-app-www$/, [], { retainOnDelete: true, inputs }))).toEqual([
    "removal www",
  ]);
});

it("a password of the owner's code is not harmless because of its name", () => {
  const type = "random:index/randomPassword:RandomPassword";
  const urn = `urn:pulumi:prod::hybrid::${type}::users-digest-salt`;
  const steps = [{ op: "delete", urn, oldState: { urn, type, custom: true, inputs: {} } }];
  expect(rulesOf(readPlan(JSON.stringify({ steps, changeSummary: {} })))).toEqual([
    "protected users-digest-salt",
  ]);
});

it("a claim that is really deleted needs an override of its own", () => {
  expect(rulesOf(planOf(git, [], { retainOnDelete: false }))).toEqual([
    "volume hybrid-app-git-var-lib-gitea",
    "volume hybrid-app-git-etc-gitea",
    "removal git",
  ]);
});

describe("the removal of an application", () => {
  const plan = planOf(git, [removedGit, "Application 'git-2' becomes public."]);
  const found = violations(plan, today);
  const overridesFor = (refused: typeof found): string =>
    overrideEntries(applyOverrides(refused, [], today), today)
      .join("\n")
      .replaceAll('""', "nobody uses it");
  const refusedWith = (text: string, all = found): number =>
    applyOverrides(all, readOverrides(Buffer.from(text)), today).refused.length;

  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(path.join(tmpdir(), "hybrid-entries-test-"));
  });
  afterEach(() => {
    rmSync(directory, { recursive: true });
  });

  it("quotes its own warning, and needs one override", () => {
    expect(found).toMatchObject([{ message: removedGit }]);
    expect(overridesFor(found)).toMatch(/^- resource: "hybrid:app:App::hybrid-app-git"(\n .*){3}$/);
    expect(refusedWith(overridesFor(found))).toBe(0);
  });

  it("is accepted by the overrides of all its resources, and not by some", () => {
    const parts = found[0]?.parts ?? [];
    expect(parts.map(({ name }) => name)).toContain("hybrid-postgres-git");
    expect(refusedWith(overridesFor(parts))).toBe(0);
    expect(refusedWith(overridesFor(parts.slice(1)))).toBe(1);
  });

  it("is not accepted by the override for the loss of a volume", () => {
    expect(refusedWith(overridesFor(violations(planOf(/-git-etc-gitea$/), today)))).toBe(1);
  });

  it("is a question on a terminal, and refused elsewhere", () => {
    expect(guardPlan(directory, plan, today, true)).toMatchObject({
      isRefused: false,
      question: `${removedGit}\nRemove git, and deploy`,
    });
    expect(guardPlan(directory, plan, today).isRefused).toBe(true);
  });

  it("is no question if the plan has another violation, or an override accepts it", () => {
    const fatal = planOf(git, [], { retainOnDelete: false });
    expect(guardPlan(directory, fatal, today, true).isRefused).toBe(true);
    writeFileSync(path.join(directory, "plan-guard.yaml"), overridesFor(found));
    expect(guardPlan(directory, plan, today, true).question).toBe("Deploy");
  });

  it("names the warning that it quotes, so that the report omits it", () => {
    expect(guardPlan(directory, plan, today, true).quoted).toEqual([removedGit]);
  });
});
