import { validate } from "../../../settings/validate";
import { exampleInput } from "../../../../tests/support/examples";
import { features } from "../..";
import { sectionsWith } from "./stack";

function warningsOf(endpoint: string, shape = "one-vm", more = {}): readonly string[] {
  const { problems, warnings } = validate(sectionsWith({ endpoint }, more, shape), features);
  expect(problems).toEqual([]);
  return warnings
    .filter(({ path }) => path === "remoteAccess.endpoint")
    .map(({ message, fix }) => `${message} ${fix}`);
}

it.each([
  ["100.72.13.9", "one-vm", /"100.72.13.9" \(carrier-grade NAT\).*add a VPS/],
  ["192.168.1.1", "one-vm", /\(private\).*name of your router/],
  ["router.home.arpa", "one-vm", /\(private\).*name of your router/],
  ["192.168.1.1", "hybrid", /\(private\).*(rm|remove|unset) /],
])("warns of the endpoint %s in %s", (endpoint, shape, warning) => {
  expect(warningsOf(endpoint, shape)).toEqual([expect.stringMatching(warning)]);
});

it.each(["home.example.org", "203.0.113.7"])("accepts the endpoint %s", (endpoint) => {
  expect(warningsOf(endpoint)).toEqual([]);
});

it("accepts an endpoint in the owner's VPN with addresses of carrier-grade NAT", () => {
  const { sites } = exampleInput("one-vm") as { sites: { home: object } };
  const home = { ...sites.home, clientCidrs: ["100.64.0.0/10"] };
  expect(warningsOf("100.72.13.9", "one-vm", { sites: { home } })).toEqual([]);
});
