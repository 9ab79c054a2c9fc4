import { isSwitchedOn } from "../../cli/commandLine/alias";
import { checkContext, outcomes, runCheck } from "./doctor/checkContext";

it("replaces files only if REPLACE clearly means yes", () => {
  expect(["1", "yes", "0", "no", ""].filter((value) => isSwitchedOn("REPLACE", value))).toEqual([
    "1",
    "yes",
  ]);
  expect(() => isSwitchedOn("REPLACE", "never")).toThrow("REPLACE: expected 1 or 0, got 'never'");
});

it.each([
  ["gitea", ["problem backup"]],
  ["website", []],
] as const)("reports for %s without a bucket: %j", async (use, expected) => {
  const context = checkContext({
    origin: "http://127.0.0.1",
    settings: { apps: [{ name: use, use }] },
  });
  expect(outcomes(await runCheck(context, "app-backups"))).toEqual(expected);
});
