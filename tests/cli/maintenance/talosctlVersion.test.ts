import { defaultVersions } from "../../../catalog/images";
import type { Stack } from "../../../cli/stack/cluster/administrator";
import { requireTalosctl } from "../../../cli/deploy/nodes/talosctlVersion";
import { replaceNode, type ReplaceRequest } from "../../../cli/commands/replace-node/replaceNode";
import type { Journal } from "../../../cli/deploy/nodes/upgradeJournal";
import { upgrade } from "../../../cli/commands/upgrade/upgrade";
import { run, type RunResult } from "../../../config/processes";
import { resourceType } from "../../../config/resourceTypes";

jest.mock("../../../config/processes");

/** It has no API and no nodes, so any step after the check fails with another error. */
const stack = { command: "make it", signal: new AbortController().signal } as Stack;

function install(version: string): void {
  jest
    .mocked(run)
    .mockResolvedValue({ code: 0, output: `Client:\nTalos ${version}\n` } as RunResult);
}

it.each(["v1.13.9", defaultVersions.talos, "v1.13.100", "v1.20.0"])(
  "accepts talosctl %s",
  async (version) => {
    install(version);
    await expect(requireTalosctl(stack)).resolves.toBeUndefined();
  },
);

it.each([
  ["upgrade", () => upgrade(stack, {} as unknown as Journal, { yes: true, gpu: true })],
  ["replace-node", () => replaceNode(stack, {} as ReplaceRequest)],
])("%s refuses an older talosctl before any other step", async (_, command) => {
  install("v1.13.8");
  await expect(command()).rejects.toThrow(
    `talosctl: expected v1.13.9 or newer, got v1.13.8. Fix: `,
  );
});

it("demands the talosctl of the deployed minor version", async () => {
  const inputs = { cluster: { talosVersion: "v1.14.2", kubernetesVersion: "v1.36.8" } };
  const resources = [{ urn: "cluster", type: resourceType.hybridCluster, inputs }];
  install("v1.13.14");
  await expect(requireTalosctl({ ...stack, resources })).rejects.toThrow(
    "expected v1.14.6 or newer, got v1.13.14. Fix: with hybrid:cluster.talosVersion v1.14.2",
  );
  install("v1.14.6");
  await expect(requireTalosctl({ ...stack, resources })).resolves.toBeUndefined();
});
