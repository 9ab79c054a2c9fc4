import { rejectedTokens } from "../../../cli/stack/vendors/rejectedToken";

const hetzner = "error: unable to authenticate (unauthorized)";
const proxmox = "error: received an HTTP 401 response - Reason: invalid token value!";

it.each([
  ["Hetzner", hetzner, ["hcloudToken"]],
  ["Proxmox", proxmox, ["proxmoxApiToken"]],
  ["both vendors", `${proxmox}\n${hetzner}`, ["hcloudToken", "proxmoxApiToken"]],
])("names the token that is rejected by %s", (_vendor, output, keys) => {
  expect(rejectedTokens(output)).toEqual(
    keys.map((key): unknown => expect.stringContaining(`hybrid:${key}: `)),
  );
});

it.each([
  ["another error", "error: VM 401 is locked"],
  [
    "a warning beside another error",
    "    warning: hybrid:sites.vps: cannot check whether its nodes are switched on: " +
      "unable to authenticate (unauthorized)\n    error: VM 100 is locked",
  ],
])("blames no token for %s", (_case, output) => {
  expect(rejectedTokens(output)).toEqual([]);
});
