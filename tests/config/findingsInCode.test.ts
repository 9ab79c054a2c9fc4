import * as pulumi from "@pulumi/pulumi";
import { type ClusterSettings, validatedSettings } from "../../config/settingsInCode";
import { recoveryVariable } from "../../config/run/recoveryRun";
import { exportedResources } from "../../base/pulumi/stackState";
import { settingsInput } from "../support/settings";
import { noPlatform } from "../../config/platform";

jest.mock("../../base/pulumi/stackState", () => ({ exportedResources: jest.fn() }));

it("refuses a finding in settings in code, also if it is deployed, and only warns in a repair", async () => {
  await pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call: () => ({}) });
  const warn = jest.spyOn(pulumi.log, "warn").mockResolvedValue();
  const target = "a1.cfargotunnel.com";
  const given = settingsInput({ dns: { target } }) as ClusterSettings;
  jest.mocked(exportedResources).mockReturnValue([]);
  expect(() => validatedSettings(given, noPlatform)).toThrow("tunnels are not supported");
  jest.mocked(exportedResources).mockReturnValue([{ urn: "v1:Gateway::a", inputs: { target } }]);
  expect(() => validatedSettings(given, noPlatform)).toThrow("tunnels are not supported");
  const env = jest.replaceProperty(process, "env", { ...process.env, [recoveryVariable]: "true" });
  expect(validatedSettings(given, noPlatform).dns.target).toBe(target);
  expect(warn).toHaveBeenCalledWith(expect.stringMatching(/^settings.dns.target: .*tunnels/));
  env.restore();
});
