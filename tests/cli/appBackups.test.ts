import { checkContext, outcomes, runCheck } from "./doctor/checkContext";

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
