import { refreshObjects } from "../../cli/deploy/up/refresh";
import type { Unrecorded } from "../../cli/deploy/up/unrecorded";
import { isRepeated } from "../../cli/stack/state/stateEdits";
import type { ExportedState, StateResource } from "../../base/pulumi/state";
import { resourceType } from "../../base/pulumi/resourceTypes";
import type { Settings } from "../../config/sections/settings";
import { type FakeProgram, fakeMachine } from "../support/runHybrid";
import { upContext } from "../support/upContext";

/* What `hybrid up` does to the state before its question. */

const containers = [{ name: "gitea", image: "docker.gitea.com/gitea:1.27.3-rootless" }];
const deployment: StateResource = {
  urn: "urn:pulumi:main::hybrid::hybrid:app:App$kubernetes:apps/v1:Deployment::gitea",
  type: "kubernetes:apps/v1:Deployment",
  custom: true,
  inputs: {
    metadata: { name: "gitea", namespace: "gitea" },
    spec: { template: { spec: { containers } } },
  },
};
const release: StateResource = { urn: "release", type: resourceType.release, custom: true };
const state: ExportedState = { deployment: { resources: [deployment, release] } };

let stored: ExportedState;
const marked = (): readonly StateResource[] => stored.deployment.resources.filter(isRepeated);
let refreshCode: number;
let refreshes: (readonly string[])[];

const pulumi: FakeProgram = (args, { input }) => {
  if (args[0] === "refresh") {
    refreshes.push(args);
    return { code: refreshCode };
  }
  if (args[1] === "import") stored = JSON.parse(String(input)) as ExportedState;
  return { stdout: JSON.stringify({ version: 3, ...stored }) };
};

beforeEach(() => {
  [stored, refreshCode, refreshes] = [state, 0, []];
});

function run(found: Partial<Unrecorded>, more: { refreshes?: true; version?: string } = {}) {
  const apps = [{ name: "gitea", use: "gitea", version: more.version }];
  const settings = { cluster: { name: "main" }, apps } as unknown as Settings;
  return refreshObjects(upContext({ ...more, settings }, fakeMachine({ programs: { pulumi } })), {
    changed: [],
    deleted: [],
    pendingRevisions: [],
    ...found,
  });
}

it("keeps the trace of a cancelled update if the refresh fails or is interrupted", async () => {
  refreshCode = 255;
  await expect(run({ changed: [deployment] })).rejects.toThrow("'pulumi refresh' failed");
  expect(marked()).toMatchObject([deployment]);
});

it("does not write back the state of another run in progress", async () => {
  const operations = [{ type: "creating", resource: { urn: "other" } }];
  stored = { deployment: { ...state.deployment, pending_operations: operations } };
  await expect(run({ changed: [release] })).rejects.toThrow("another command");
  expect(marked()).toEqual([]);
});

it("does not read the values of a cancelled upgrade with --refresh", async () => {
  await run({ changed: [release] }, { refreshes: true });
  const [args] = refreshes;
  expect(args).toContain(deployment.urn);
  expect(args).not.toContain(release.urn);
  expect(marked()).toMatchObject([release]);
});

it("keeps a deleted Deployment in the state while only it has the application's version", async () => {
  await expect(run({ deleted: [deployment] })).rejects.toThrow(/apps\[0]\.version.* 1\.27\.3/);
  expect(refreshes).toEqual([]);
  await run({ deleted: [deployment] }, { version: "1.27.3" });
  expect(refreshes).toHaveLength(1);
});
