import { incompleteResources, readIncomplete } from "../../../cli/deploy/recovery/incomplete";
import { completeServers, withUnreadInputs } from "../../../cli/deploy/recovery/servers";
import { unknownValue } from "../../../base/pulumi/engineValues";
import type { PulumiCli } from "../../../base/pulumi/cli";
import type { StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { fakePulumi, stateText } from "../../support/fakePulumi";

const type = resourceType.server;
const urn = `urn:pulumi:prod::hybrid::${resourceType.talosNode}$${type}::vps-0`;

/** An engine with this state after a refresh. It rejects each other change of the state. */
const engine = (resources: readonly StateResource[], refreshCode = 0): PulumiCli =>
  fakePulumi((args) => {
    if (args[0] === "refresh") return { code: refreshCode, stderr: "error: 401" };
    expect(args).toEqual(["stack", "export"]);
    return { stdout: stateText(resources) };
  });

describe("an imported server", () => {
  it("gets the outputs that the provider does not read, and keeps those that it reads", () => {
    const outputs = { backups: false, keepDisk: null, __pulumi_raw_state_delta: {} };
    const publicNets = [{ __defaults: [], ipv4: 7 }];
    const program = {
      backups: true,
      keepDisk: true,
      iso: "talos",
      userData: "[secret]",
      publicNets,
    };
    expect(withUnreadInputs({ outputs }, program).outputs).toEqual({
      backups: false,
      keepDisk: true,
      iso: "talos",
      publicNets: [{ ipv4: 7, ipv6: 0 }],
      shutdownBeforeDeletion: false,
      ignoreRemoteFirewallIds: false,
    });
  });

  it.each([
    [7, "", "expected the primary IP 7, got no address"],
    [7, "192.0.2.8", "expected the primary IP 7, got 192.0.2.8"],
    [unknownValue, "", "its primary IP does not exist"],
  ])(
    "is reported if the program has the primary IP %s, and Hetzner '%s'",
    async (ipv4, ipv4Address, problem) => {
      const steps = [
        { op: "update", urn, oldState: {}, newState: { type, inputs: { publicNets: [{ ipv4 }] } } },
      ];
      const pulumi = engine([{ urn, type, outputs: { ipv4Address } }]);
      expect(await completeServers(pulumi, () => Promise.resolve(8), steps, [], jest.fn())).toEqual(
        [expect.stringContaining(problem)],
      );
    },
  );
});

describe("a resource whose change has failed halfway", () => {
  it.each([
    ["updating", [{ status: "off", iso: "talos" }], "completes it"],
    ["creating", [{ deleteProtection: true, iso: "talos" }], "completes it"],
    ["creating", [], "no longer exists"],
  ])("is not replaced after an error in %s it, with the outputs %j", async (verb, found, line) => {
    const log = jest.fn();
    const pulumi = engine(found.map((outputs) => ({ urn, type, outputs })));
    await readIncomplete(pulumi, [{ urn, type, initErrors: [`${verb} ${urn}: failed`] }], log);
    expect(log.mock.calls).toEqual([[expect.stringContaining(line)]]);
  });

  it("is reported if it cannot be read", async () => {
    const servers = [{ urn, type, initErrors: ["creating it"], outputs: { iso: "talos" } }];
    expect(await readIncomplete(engine(servers, 1), servers, jest.fn())).toContain(
      "vps-0: cannot be read",
    );
  });

  it("keeps its errors if it is in Kubernetes", () => {
    const resources = [{ urn, type: resourceType.release, initErrors: ["not ready"] }];
    expect(incompleteResources({ deployment: { resources } })).toEqual([]);
  });
});
