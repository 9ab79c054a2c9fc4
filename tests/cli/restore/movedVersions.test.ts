import { parseDocument } from "yaml";
import type { RestoreRun } from "../../../cli/commands/restore/context";
import { proposeMove } from "../../../cli/commands/restore/move/move";
import { root } from "../../../base/root";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { exampleText } from "../../support/examples";
import { closeFakes, fakeProject } from "../../support/fakeCluster";
import { fakePulumi, stateText } from "../../support/fakePulumi";
import { recordedText } from "../../support/recordedState";
import { fakeContext } from "../../support/runHybrid";

afterEach(closeFakes);

function runOf(
  stack: string,
  apps: readonly object[],
  state: string,
  other?: RestoreRun,
): RestoreRun {
  const file = parseDocument(exampleText("hybrid"));
  const backup = { bucket: stack, endpoint: "https://s3.example.net" };
  for (const [key, value] of Object.entries({ cluster: { name: stack }, backup, apps }))
    file.setIn(["config", `hybrid:${key}`], value);
  const parts = {
    directory: fakeProject({ [`Pulumi.${stack}.yaml`]: file.toString() }),
    stack,
    settings: parseSettings(file.toString(), stack, () => undefined, root, features),
    pulumi: fakePulumi(() => ({ stdout: state })),
    secrets: () => Promise.resolve({}),
    // The phases ask the vendors and the bucket.
    progress: { phase: () => Promise.resolve({ waiting: [] }) },
    open: () => other,
    options: {},
  } as unknown as RestoreRun;
  return fakeContext(parts) as RestoreRun;
}

it("writes the major version of the old cluster into the stack file of a move", async () => {
  const jellyfin = { use: "jellyfin", hostname: "films.example.org" };
  const website = { use: "website", name: "new" };
  const next = runOf("next", [website, jellyfin], stateText([]));
  const old = runOf("old", [jellyfin], recordedText("2984b9e6", "state.json"), next);
  const { edits } = await proposeMove(old, "next");
  expect(edits.changes).toContainEqual({ path: "apps[1].version", value: "10.11.11" });
});
