import { root } from "../../../base/root";
import { readStackFile } from "../../../platform/stackFile/stackFile";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { checkContext, outcomes, runCheck } from "./checkContext";

const example = readStackFile(root, "prod");

const check = (text: string): ReturnType<typeof runCheck> =>
  runCheck(
    { ...checkContext({ origin: "http://127.0.0.1" }), settings: parseSettings(text, "prod") },
    "placeholders",
  );

it("reports the values of the example stack, each with a fix", async () => {
  const findings = await check(example);
  expect(outcomes(findings)).toEqual([
    "problem hybrid:network.adminCidrs[0]",
    "problem hybrid:certificates.email",
    "problem hybrid:gateway.hostnames[0]",
  ]);
  expect(findings[0]?.fix).toMatch(/^pulumi config set .*\btest\b.*adminCidrs/);
});

it("accepts a stack with an address and a domain of its own", async () => {
  const own = example.replaceAll("203.0.113.", "203.0.114.").replaceAll("example.", "mine.");
  expect(outcomes(await check(own))).toEqual(["ok stack file"]);
});
