import { isRepeated } from "../../cli/stack/state/stateEdits";
import { Progress } from "../../cli/base/terminal/progress";
import { runEngine } from "../../cli/stack/state/runEngine";
import type { UpContext } from "../../cli/deploy/up/context";
import { refreshObjects } from "../../cli/deploy/up/refresh";
import type { Unrecorded } from "../../cli/deploy/up/unrecorded";
import type { RunResult } from "../../config/processes";
import { PulumiCli } from "../../config/pulumi/cli";
import type { ExportedState, StateResource } from "../../config/pulumi/state";
import { resourceType } from "../../config/resourceTypes";

/* What `hybrid up` does to the state before its question. */

jest.mock("../../cli/stack/state/runEngine", () => ({
  ...jest.requireActual<object>("../../cli/stack/state/runEngine"),
  runEngine: jest.fn(),
}));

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
const endRefreshWith = (code: number): unknown =>
  jest.mocked(runEngine).mockResolvedValue({ code, output: "" } as RunResult);

beforeEach(() => {
  stored = state;
  jest.mocked(runEngine).mockReset();
  endRefreshWith(0);
  jest.spyOn(PulumiCli.prototype, "state").mockImplementation(() => Promise.resolve(stored));
  jest.spyOn(PulumiCli.prototype, "importState").mockImplementation((imported) => {
    stored = imported as ExportedState;
    return Promise.resolve();
  });
});

function run(found: Partial<Unrecorded>, more: { refreshes?: true; version?: string } = {}) {
  const { refreshes, version } = more;
  const context = {
    stack: "main",
    logFile: "up.log",
    settings: { cluster: { name: "main" }, apps: [{ name: "gitea", use: "gitea", version }] },
    progress: new Progress({ screen: { write: () => undefined } }),
    refreshes,
  } as unknown as UpContext;
  return refreshObjects(context, state, {
    changed: [],
    deleted: [],
    pendingRevisions: [],
    ...found,
  });
}

it("keeps the trace of a cancelled update if the refresh fails or is interrupted", async () => {
  endRefreshWith(255);
  await expect(run({ changed: [deployment] })).rejects.toThrow("'pulumi refresh' failed");
  expect(marked()).toMatchObject([deployment]);
});

it("does not write back the state of another run in progress", async () => {
  const operations = [{ type: "creating", resource: { urn: "other" } }];
  stored = { deployment: { ...state.deployment, pending_operations: operations } };
  await expect(run({ changed: [release] })).rejects.toThrow("another run");
  expect(marked()).toEqual([]);
});

it("does not read the values of a cancelled upgrade with --refresh", async () => {
  await run({ changed: [release] }, { refreshes: true });
  const [args] = jest.mocked(runEngine).mock.calls[0] ?? [];
  expect(args).toContain(deployment.urn);
  expect(args).not.toContain(release.urn);
  expect(marked()).toMatchObject([release]);
});

it("keeps a deleted Deployment in the state while only it has the application's version", async () => {
  await expect(run({ deleted: [deployment] })).rejects.toThrow(/apps\[0]\.version.* 1\.27\.3/);
  expect(runEngine).not.toHaveBeenCalled();
  await run({ deleted: [deployment] }, { version: "1.27.3" });
  expect(runEngine).toHaveBeenCalledTimes(1);
});
