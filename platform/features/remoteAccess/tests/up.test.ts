import os from "node:os";
import type { PlannedResource } from "../../../../cli/deploy/guard/plan";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import notes from "../up";
import { laptop, phone, settingsWith } from "./stack";

const deployed = { devices: [laptop, phone], proxmox: ["192.168.1.2"] };

function serverOf(...args: Parameters<typeof settingsWith>): object | undefined {
  const feature = settingsWith(...args).features?.find(({ key }) => key === "remoteAccess");
  return feature && { inputs: feature.plan.objects?.at(-1) };
}

function notesOn(
  address: string,
  own: object | undefined,
  more: object = {},
  others: readonly object[] = [],
): string {
  jest
    .spyOn(os, "networkInterfaces")
    .mockReturnValue({ hybrid: [{ address } as os.NetworkInterfaceInfo] });
  const resources = [
    {
      urn: "server",
      action: own === deployed ? "same" : "update",
      before: serverOf(deployed),
      after: serverOf(own, more),
    },
    ...others,
  ] as PlannedResource[];
  return notes({ stack: "main", resources }).join("\n");
}

afterEach(() => jest.restoreAllMocks());

it.each<[string, object | undefined, object]>([
  ["removes the device", { ...deployed, devices: [phone] }, {}],
  ["takes its role", { ...deployed, devices: [{ ...laptop, person: "bob" }] }, {}],
  ["replaces its key", { ...deployed, devices: [{ ...laptop, publicKey: phone.publicKey }] }, {}],
  ["changes the port", { ...deployed, port: 4500 }, {}],
  ["rotates the server's key", { ...deployed }, { keyNumbers: { "remoteAccess/server": 2 } }],
  ["switches the feature off", undefined, {}],
  ["closes Proxmox", { ...deployed, proxmox: [] }, {}],
])("warns of a run through the tunnel that %s", (_, own, more) => {
  expect(notesOn(laptop.address, own, more)).toMatch(
    /device laptop, and this run cuts .* for good/,
  );
});

it("names a removed device, and warns of the restart only in the tunnel", () => {
  const own = { ...deployed, devices: [laptop] };
  expect(notesOn("192.168.1.50", own)).toBe("This run ends the remote access of phone.");
  expect(notesOn(laptop.address, own)).toMatch(/of phone.\nwarning: .*restarts the WireGuard/);
});

it("warns of a change of a node, and of no other", () => {
  const after = (type: string, action: string): string =>
    notesOn(laptop.address, deployed, {}, [{ urn: "other", type, action }]);
  expect(after(resourceType.configurationApply, "update")).toContain("changes a node");
  expect(after(resourceType.homeVm, "create")).toContain("A new node is not reachable");
  expect(after(resourceType.app, "update")).toBe("");
});
