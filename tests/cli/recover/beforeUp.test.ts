import type { UpContext } from "../../../cli/deploy/up/context";
import { refreshIncomplete } from "../../../cli/deploy/up/incomplete";
import type { RunResult } from "../../../config/processes";
import { runPulumi } from "../../../config/pulumi/process";
import { resourceType } from "../../../config/resourceTypes";
import { stateText } from "../../support/fakePulumi";

jest.mock("../../../config/pulumi/process");

const progress = { say: jest.fn(), phase: (_: string, work: () => unknown): unknown => work() };
const context = { stack: "prod", progress } as unknown as UpContext;

it("runs no refresh before 'hybrid up' for an empty state", async () => {
  expect(await refreshIncomplete(context, { deployment: { resources: [] } })).toBe(false);
});

it("refreshes only the failed resources before 'hybrid up', and continues after an error", async () => {
  const type = resourceType.server;
  const resources = [
    { urn: "a", type, initErrors: ["creating a"] },
    { urn: "b", type, initErrors: [] },
  ];
  const state = { deployment: { resources } };
  const engine = jest
    .mocked(runPulumi)
    .mockResolvedValueOnce({ code: 1, output: "error: unauthorized" } as RunResult)
    .mockResolvedValueOnce({ code: 0, stdout: stateText(resources) } as RunResult);
  expect(await refreshIncomplete(context, state)).toBe(true);
  expect(engine.mock.calls[0]?.[0].join(" ")).toBe("refresh --yes --skip-preview --target a");
  expect(progress.say).toHaveBeenCalledWith(expect.stringContaining("warning: a: cannot be read"));
});
