import * as pulumi from "@pulumi/pulumi";
import { charts } from "../../catalog";
import { createGpuStack } from "../../components/gpuInference/gpuStack";
import { type CustomContext, runCustom } from "../../platform/stages/custom";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { valueAt } from "../../base/values";
import { engineConfig } from "../support/featureExamples";
import { generatedNames, providerMocks } from "../support/generatedSecrets";
import { type RecordedRun, recordProgram } from "../support/recordProgram";
import { settingsInput } from "../support/settings";

jest.mock("../../platform/stages/custom");

/** As docs/pulumi/custom-code.md gives the GPU to an own pod. */
function installGpuStack(_directory: string, { inCluster }: CustomContext): object {
  const providers = [inCluster.provider];
  const parent = new pulumi.ComponentResource("own:index:Gpu", "own-gpu", {}, { providers });
  createGpuStack("own-gpu", "device-plugin", { parent, dependsOn: inCluster.dependsOn });
  return {};
}

describe("hybridStack()", () => {
  let run: RecordedRun;
  beforeAll(async () => {
    jest.mocked(runCustom).mockImplementation(installGpuStack);
    const marks = Object.values(charts).map(({ name }) => [name, { mark: "mine" }] as const);
    const sections = {
      ...settingsInput(),
      inference: {},
      apps: [],
      smtp: { host: "smtp.example.org", from: "cluster@example.org" },
      helmValues: Object.fromEntries(marks),
    };
    const secrets = Object.fromEntries(allSecretKeys.map((key) => [`hybrid:${key}`, key]));
    const generated = generatedNames.map((name) => [name, { text: name, core: name }] as const);
    run = await recordProgram(
      { ...engineConfig(sections), ...secrets },
      Object.keys(secrets),
      await providerMocks(Object.fromEntries(generated)),
    );
  });

  it("applies helmValues to each chart of the catalogue, also in custom/index.ts", () => {
    const releases = run.requests.filter(({ type }) => type.endsWith(":Release"));
    const unmarked = releases.filter(
      ({ properties }) => valueAt(properties, "values", "mark") !== "mine",
    );
    expect(unmarked.map(({ name }) => name)).toEqual(["hybrid-network-gateway-api"]);
    expect(releases.map(({ name }) => name)).toContainEqual(expect.stringMatching(/^own-gpu/));
  });

  it("reports no section as unread, also without an application", () => {
    expect(run.printed).not.toContain("has no full effect");
  });
});
