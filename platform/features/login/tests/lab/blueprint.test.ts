import { execFileSync } from "node:child_process";
import { existsSync, renameSync } from "node:fs";
import path from "node:path";
import { parse, type Tags } from "yaml";
import { type JsonObject, textAt } from "../../../../../base/json";
import { run } from "../../../../../base/processes";
import { root } from "../../../../../base/root";
import { minorOf } from "../../../../../base/versions";
import { accessBlueprint, firstAdministrator } from "../../authentik/blueprint";
import { image } from "../../authentik/chart";
import type { Entry } from "../../authentik/entries";
import { linkScript, resetFactorScript } from "../../authentik/scripts";
import { apply, filesWith, withApi } from "../api";
import { planOf, settingsWith, wiki } from "../stacks";

/* The request models of Authentik's own client, of the image's minor version, validate each entry of our blueprints. */

/** PyPI can lack the patch release of the image. */
const clientVersion = "2026.8.5";
const client = path.join(root, ".tools", `authentik-client-${clientVersion}`);

beforeAll(() => {
  if (existsSync(client)) return;
  const install = "-m pip install --upgrade --no-compile --only-binary :all: --target".split(" ");
  const packages = [`authentik-client==${clientVersion}`, "pydantic>=2.12,<3"];
  execFileSync("python3", [...install, `${client}.partial`, ...packages], { stdio: "pipe" });
  renameSync(`${client}.partial`, client);
});

it("uses the client of the image's minor version", () => {
  expect(minorOf(clientVersion)).toBe(minorOf(image.tag));
});

const uuid = "5b8efff7-9803-4103-9269-b633813fc60c";
const customTags: Tags = [
  // Users and providers have numbers as their keys.
  { tag: "!KeyOf", resolve: (id: string) => (/^(user|provider)\b/.test(id) ? 1 : uuid) },
  { tag: "!Find", collection: "seq", resolve: () => uuid },
  { tag: "!Context", resolve: () => "secret" },
];

const judged = (script: string, input: readonly object[]): string =>
  execFileSync("python3", ["-B", path.join(__dirname, script), client], {
    input: JSON.stringify(input),
    env: { ...process.env, PYTHONPATH: client },
    encoding: "utf8",
  });

function faultsOf(blueprint: string): string {
  const { entries } = parse(blueprint, { customTags, version: "1.1" }) as { entries: Entry[] };
  const requests = entries.map(({ model, identifiers, attrs, state }) => ({
    model,
    fields: { ...identifiers, ...attrs },
    // An update needs no required field.
    exists:
      state === "absent" ||
      "default" in identifiers ||
      identifiers["username"] === firstAdministrator,
  }));
  return judged("clientModels.py", requests);
}

function blueprintWith(more: object): string {
  const people = [{ username: "alice", email: "alice@example.org" }];
  const login = { hostname: "login.example.org", people };
  const { objects = [] } = planOf(
    settingsWith({ login, apps: [{ ...wiki, login: "oidc" }], ...more }),
  );
  const files = objects.find(({ metadata }) => metadata.name === "authentik-blueprint");
  return textAt(files as unknown as JsonObject, "data", "blueprint.yaml");
}

it.each([
  ["without a relay", blueprintWith({})],
  ["with a relay", blueprintWith({ smtp: { host: "smtp.example.net", from: "a@example.org" } })],
  ["of the deployment's account", accessBlueprint("token")],
])("accepts the blueprint %s", (_, blueprint) => {
  expect(faultsOf(blueprint)).toBe("");
});

it("rejects an unknown field, a missing one, and a wrong value", () => {
  const faults = faultsOf(
    blueprintWith({}).replace('"invalidation_flow"', '"logout"').replace('"regex"', '"glob"'),
  );
  expect(faults).toContain("oauth2provider logout extra_forbidden");
  expect(faults).toContain("oauth2provider invalidation_flow missing");
  expect(faults).toContain("oauth2provider redirect_uris.0.matching_mode enum");
});

it("describes each request of our scripts, and none of three wrong ones", async () => {
  const runs = await Promise.all([
    apply({}, filesWith({ signingKey: "hybrid-tokens-2" })),
    ...[linkScript, resetFactorScript].map((input) =>
      withApi((env) => run("python3", ["-", "alice"], { env, input })),
    ),
  ]);
  expect(runs.map(({ code }) => code)).toEqual([0, 0, 0]);
  const wrong = [
    { method: "POST", target: "/core/users/1/logout/", query: [], body: "" },
    { method: "GET", target: "/core/tokens/", query: ["user"], body: "" },
    { method: "PATCH", target: "/admin/settings/", query: [], body: '{"avatar": "none"}' },
  ];
  const faults = judged("clientRequests.py", [
    ...runs.flatMap(({ requests }) => requests),
    ...wrong,
  ]);
  expect(faults.trim().split("\n")).toEqual([
    "POST /core/users/1/logout/ no operation",
    "GET /core/tokens/ no filter user",
    "PATCH /admin/settings/ avatar extra_forbidden",
  ]);
});
