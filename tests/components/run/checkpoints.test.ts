import * as pulumi from "@pulumi/pulumi";
import { requireCheckpoints } from "../../../components/shared/run/checkpoints";

jest.mock("@pulumi/pulumi", () => ({ runtime: { getEngine: jest.fn(), isDryRun: jest.fn() } }));

function runWith(value: string, run: "preview" | "update" | "mocks"): string | undefined {
  jest.replaceProperty(process, "env", { PULUMI_SKIP_CHECKPOINTS: value });
  jest
    .mocked(pulumi.runtime.getEngine)
    .mockReturnValue(run === "mocks" ? undefined : ({} as never));
  jest.mocked(pulumi.runtime.isDryRun).mockReturnValue(run === "preview");
  requireCheckpoints();
  return process.env["PULUMI_SKIP_CHECKPOINTS"];
}

afterEach(() => jest.restoreAllMocks());

it.each(["true", "TRUE", "1"])("refuses an update with PULUMI_SKIP_CHECKPOINTS=%s", (value) => {
  expect(() => runWith(value, "update")).toThrow(`got "${value}" in an update`);
});

it.each(["", "false", "0", "yes"])("accepts '%s', which the engine reads as false", (value) => {
  expect(runWith(value, "update")).toBe(value);
});

it("keeps the variable from the programs that a preview starts", () => {
  expect(runWith("true", "preview")).toBeUndefined();
});

it("accepts the variable under mocks, which write no state", () => {
  expect(runWith("true", "mocks")).toBe("true");
});
