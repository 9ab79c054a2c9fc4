import { refreshIncomplete } from "../../../cli/deploy/up/incomplete";
import type { StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { stateText } from "../../support/fakePulumi";
import { type FakeMachine, fakeMachine } from "../../support/runHybrid";
import { upContext } from "../../support/upContext";

async function refreshWithoutAccess(resources: readonly StateResource[]): Promise<FakeMachine> {
  const pulumi = ([command]: readonly string[]) =>
    command === "refresh"
      ? { code: 1, stderr: "error: unauthorized" }
      : { stdout: stateText(resources) };
  const machine = fakeMachine({ programs: { pulumi } });
  await refreshIncomplete(upContext({}, machine));
  return machine;
}

it("runs no refresh before 'hybrid up' for an empty state", async () => {
  expect((await refreshWithoutAccess([])).calls.join()).not.toContain("refresh");
});

it("refreshes only the failed resources before 'hybrid up', and continues after an error", async () => {
  const type = resourceType.server;
  const { calls, printed } = await refreshWithoutAccess([
    { urn: "a", type, initErrors: ["creating a"] },
    { urn: "b", type, initErrors: [] },
  ]);
  expect(calls[1]).toMatch(/^pulumi refresh .* --yes --skip-preview --target a$/);
  expect(printed.stdout).toContain("warning: a: cannot be read");
});
