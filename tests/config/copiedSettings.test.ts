import * as pulumi from "@pulumi/pulumi";
import { offeredExemption } from "../../config/problems/exemption";
import { restoreVariable } from "../../config/run/restoreRun";
import { copyProblems as problemsOfCopy } from "../../config/copiedSettings";
import { warn } from "../../config/problems/wording";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { platformWith, validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { completeNames, completeText, exampleNames, exampleText } from "../support/examples";
import type { Settings } from "../../config/sections/settings";
import { featureListOf } from "../../platform/apps/model/inCode";

const copyProblems = (settings: Settings) =>
  problemsOfCopy(settings, platformWith(featureListOf(settings)));

jest.mock("../../config/problems/wording", () => ({
  ...jest.requireActual<object>("../../config/problems/wording"),
  warn: jest.fn(),
}));
afterEach(() => void jest.restoreAllMocks());

function validatedExample(text: string) {
  const { settings } = validate(parseStackFile(text, features).sections, features);
  if (settings === undefined) throw new Error("invalid example");
  return settings;
}

describe("a copy with open adminCidrs", () => {
  const settings = validatedExample(exampleText("one-vps"));
  const copy = { ...settings, network: { ...settings.network, adminCidrs: ["0.0.0.0/0"] } };
  const finding = {
    name: "changed-settings-are-valid",
    subject: "settings.network.adminCidrs[0.0.0.0/0]",
  };

  it("is refused as a finding whose subject has no index", () => {
    expect(copyProblems(copy)).toMatchObject([{ finding }]);
  });

  it("passes with its exemption in the stack's configuration", () => {
    const policy = { exemptions: [offeredExemption(finding.name, finding.subject)] };
    pulumi.runtime.setAllConfig({ "hybrid:policy": JSON.stringify(policy) });
    const problems = copyProblems(copy);
    pulumi.runtime.setAllConfig({});
    expect(problems).toEqual([]);
  });

  it("is named in a repair, which goes on", () => {
    jest.replaceProperty(process, "env", { ...process.env, [restoreVariable]: "true" });
    expect(copyProblems(copy)).toEqual([]);
    expect(jest.mocked(warn).mock.calls.join()).toContain(finding.subject);
  });
});

it.each([
  ...exampleNames.map((name) => [name, exampleText(name)]),
  ...completeNames.map((name) => [name, completeText(name)]),
])("accepts a valid change in a copy of the validated settings of %s", (_, text) => {
  const settings = validatedExample(text);
  const network = { ...settings.network, adminCidrs: ["203.0.113.99/32"] };
  expect(copyProblems({ ...settings, network })).toEqual([]);
});
