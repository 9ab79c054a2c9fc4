import * as pulumi from "@pulumi/pulumi";
import {
  rejectedRebootHook,
  talosWaitHooks,
} from "../../../components/talosNode/machines/configurationErrors";
import type { NodeSettings } from "../../../config/sections/settings";
import { record } from "../../support/record";

describe("the error hooks of a machine configuration", () => {
  const printed: string[] = [];

  beforeEach(() => {
    printed.length = 0;
    jest.spyOn(console, "error").mockImplementation((line: string) => void printed.push(line));
  });

  afterEach(() => jest.restoreAllMocks());

  const waitHookAt =
    (place: object): typeof rejectedRebootHook =>
    (name, address) => {
      const node = { name, ...place } as NodeSettings;
      const clientConfiguration = pulumi.output({
        caCertificate: "",
        clientCertificate: "",
        clientKey: "",
      });
      const [hook] =
        talosWaitHooks(name, "bootstrap", { node, address, clientConfiguration }).onError ?? [];
      if (hook === undefined) throw new Error("no hook");
      return hook;
    };

  const isRetriedAfter = async (
    error: string,
    createHook = waitHookAt({ site: "home" }),
  ): Promise<boolean> => {
    let isRetried = true;
    await record((opts) => {
      const hook = createHook("pve-0", pulumi.output("10.2.2.1"));
      isRetried = hook.callback({ errors: [error] } as unknown as pulumi.ErrorHookArgs) as boolean;
      return new pulumi.ComponentResource("test:index:Empty", "empty", {}, opts);
    });
    return isRetried;
  };

  it("print the reset command for a machine of another cluster", async () => {
    const isRetried = await isRetriedAfter("tls: x509: certificate signed by unknown authority");
    expect(isRetried).toBe(false);
    expect(printed).toHaveLength(1);
    expect(printed[0]).toMatch(
      /^pve-0 \(10\.2\.2\.1\): the machine belongs to another Talos cluster/,
    );
    expect(printed[0]).toContain(
      "-e 10.2.2.1 -n 10.2.2.1 reset --graceful=false --reboot " +
        "--system-labels-to-wipe STATE --system-labels-to-wipe EPHEMERAL,",
    );
  });

  it("print the setting for a change that needs a forbidden reboot", async () => {
    const error =
      "rpc error: code = InvalidArgument desc = this config change can't be applied in immediate mode";
    await expect(isRetriedAfter(error, rejectedRebootHook)).resolves.toBe(false);
    expect(printed).toEqual([
      expect.stringMatching(
        /^pve-0 \(10\.2\.2\.1\): this change needs a reboot .* Fix: .*'gpu\.allowReboot: true'/,
      ),
    ]);
  });

  it("name the console for a machine whose API does not start", async () => {
    await expect(isRetriedAfter("connect: connection refused")).resolves.toBe(false);
    expect(printed).toEqual([expect.stringMatching(/Fix: open its console.*reset the machine/)]);
  });

  it.each([
    ["i/o timeout", { site: "vps" }, "hybrid:network.adminCidrs"],
    ["connect: no route to host", { site: "home" }, "proxmox.vlanId"],
    ["connect: no route to host", { site: "home", machine: {} }, "cable"],
    ["connect: connection refused", { site: "home" }, "downloading config"],
    ["x509: certificate signed by unknown authority", { site: "home" }, "-n 10.2.2.1 reset"],
    ["x509: certificate has expired or is not yet valid", { site: "home" }, "clock"],
    ["time is not in sync yet", { site: "vps" }, "port 123"],
  ])("explain '%s' for %j", async (error, place, fix) => {
    const isRetried = await isRetriedAfter(error, waitHookAt(place));
    expect([isRetried, ...printed]).toEqual([
      false,
      expect.stringMatching(`^pve-0 \\(10.2.2.1\\): .* Fix: .*${fix}`),
    ]);
  });

  it("print nothing for other errors", async () => {
    await expect(isRetriedAfter("permission denied")).resolves.toBe(false);
    expect(printed).toEqual([]);
  });
});
