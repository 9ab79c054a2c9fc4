import { rejectedToken } from "../../../cli/replaceNode/rejectedToken";

it.each([
  ["vps", "error: unable to authenticate (unauthorized)", "hcloudToken"],
  [
    "home",
    "error: received an HTTP 401 response - Reason: invalid token value!",
    "proxmoxApiToken",
  ],
] as const)("names the rejected token of the site %s", (site, output, key) => {
  expect(rejectedToken(site, output)).toEqual([expect.stringContaining(`hybrid:${key}: `)]);
});

it("does not blame the token for another error", () => {
  expect(rejectedToken("home", "error: VM 401 is locked")).toEqual([]);
});
