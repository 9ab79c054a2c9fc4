import { notesWithoutState, withDeployedDatabases } from "../../migrations/platform/databases";
import type { ReadState } from "../../base/pulumi/cli";
import { type Json, type JsonObject, objectsAt, textAt } from "../../base/json";
import { features } from "../../platform/features";
import { recordStack } from "../support/featureExamples";
import { recordedText } from "../support/recordedState";
import { settingsInput } from "../support/settings";

const released = objectsAt(
  JSON.parse(recordedText("f4e3235", "state.json")) as Json,
  "deployment",
  "resources",
);
const git = { name: "git", use: "gitea" };

function decide(app: object, readState: ReadState) {
  const { sections, problems } = withDeployedDatabases({ apps: [app] }, readState);
  return [sections["apps"], problems.map(({ isWarning }) => (isWarning ? "warning" : "error"))];
}

/** The state after the program has deployed this entry. */
async function stateAfter(app: object): Promise<readonly JsonObject[]> {
  const { requests } = await recordStack(settingsInput({ apps: [app] }), features);
  const component = requests.find(({ type }) => type === "hybrid:app:App");
  return released.map((one) =>
    textAt(one, "urn").endsWith("::hybrid:app:App::hybrid-app-git")
      ? { ...one, inputs: component?.properties as JsonObject }
      : one,
  );
}

it("keeps SQLite for the Gitea of a release", () => {
  expect(decide(git, () => released)).toEqual([[{ ...git, database: false }], ["warning"]]);
});

it("leaves PostgreSQL to a new Gitea, also in its second run", async () => {
  const other = { use: "gitea", name: "code" };
  expect(decide(other, () => released)).toEqual([[other], []]);
  const state = await stateAfter(git);
  expect(decide(git, () => state)).toEqual([[git], []]);
});

it("keeps SQLite when the owner removes 'database: false'", async () => {
  const state = await stateAfter({ ...git, database: false });
  expect(decide(git, () => state)).toEqual([[{ ...git, database: false }], ["warning"]]);
});

it("reports a state that cannot be read", () => {
  expect(decide(git, () => undefined)).toEqual([[{ ...git, database: false }], ["error"]]);
});

it("names the key for a preview without a state", () => {
  expect(notesWithoutState({ apps: [{ use: "jellyfin" }, git] })).toEqual([
    expect.stringContaining("add 'database: false' at hybrid:apps[1]"),
  ]);
});

it.each([
  { ...git, database: "postgres" },
  { ...git, env: { GITEA__database__DB_TYPE: "mysql" } },
  { use: "jellyfin" },
])("reads no state for %j", (app) => {
  const readState = jest.fn(() => released);
  expect(decide(app, readState)).toEqual([[app], []]);
  expect(readState).not.toHaveBeenCalled();
  expect(notesWithoutState({ apps: [app] })).toEqual([]);
});
