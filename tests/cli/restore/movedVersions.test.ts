import { parseDocument } from "yaml";
import { openStack, type RestoreRun } from "../../../cli/commands/restore/context";
import { proposeMove } from "../../../cli/commands/restore/move/move";
import { root } from "../../../config/root";
import { parseSettings } from "../../../config/stackSettings";
import { features } from "../../../features";
import { exampleText } from "../../support/examples";
import { recordedText } from "../../support/recordedState";

jest.mock("../../../cli/commands/restore/context");
jest.mock("../../../cli/stack/project/stackSecrets");

function runOf(stack: string, apps: readonly object[], state: unknown): RestoreRun {
  const file = parseDocument(exampleText("hybrid"));
  const backup = { bucket: stack, endpoint: "https://s3.example.net" };
  for (const [key, value] of Object.entries({ cluster: { name: stack }, backup, apps }))
    file.setIn(["config", `hybrid:${key}`], value);
  const read = (): Promise<unknown> => Promise.resolve(state);
  return {
    stack,
    settings: parseSettings(file.toString(), stack, () => undefined, root, features),
    pulumi: { state: read, decryptedState: read },
    doctor: { secrets: () => Promise.resolve({}) },
    // The phases ask the vendors and the bucket.
    progress: { phase: () => Promise.resolve() },
  } as unknown as RestoreRun;
}

it("writes the major version of the old cluster into the stack file of a move", async () => {
  const jellyfin = { use: "jellyfin", hostname: "films.example.org" };
  const website = { use: "website", name: "new" };
  const old = runOf("old", [jellyfin], JSON.parse(recordedText("2984b9e6", "state.json")));
  const next = runOf("next", [website, jellyfin], { deployment: { resources: [] } });
  jest.mocked(openStack).mockResolvedValue(next);
  const { edits } = await proposeMove(old, "next");
  expect(edits.changes).toContainEqual({ path: "apps[1].version", value: "10.11.11" });
});
