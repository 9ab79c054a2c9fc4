import { validateMachineConfigs } from "../../../cli/deploy/render/machineConfigs";
import { settings } from "../../support/settings";

jest.mock("../../../base/processes", () => ({
  ...jest.requireActual<object>("../../../base/processes"),
  run: () => Promise.resolve({ code: 1, stdout: "", stderr: "" }),
}));

it("names a talosctl that fails without a message", async () => {
  await expect(validateMachineConfigs(settings(), "main")).rejects.toThrow(
    /talos.* has exited with code 1 and no message\. Fix: /,
  );
});
