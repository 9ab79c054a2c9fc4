import { validate } from "../../../../platform/settings/validate";
import { settingsInput } from "../../../support/settings";
import { node } from "../../fixture";

/** The result for records such as `www A 192.0.2.1`. The program has a route for `ai`, and none for `www`. */
function verdict(lines: readonly string[], overrides: object = {}): string {
  const records = lines.map((line) => {
    const [name, type, ...rest] = line.split(" ");
    return { name, type, values: rest.join(" ").split(" | ") };
  });
  const dns = { zones: [{ name: "example.org", records }] };
  const { problems, warnings } = validate(settingsInput({ dns, ...overrides }));
  if (problems.length > 0) return "rejects";
  return warnings.length > 0 ? "warns of" : "accepts";
}

const wildcard = { gateway: { hostnames: ["*.example.org"] } };
const app = { apps: [{ name: "git", use: "gitea", hostname: "git.example.org" }] };
const noWildcards = '@ CAA 0 issue letsencrypt.org | 0 issuewild ";"';

it.each<[string, readonly string[], object]>([
  ["accepts", ["ai A 5.78.43.147"], {}],
  ["accepts", ["ai A 192.0.2.1"], node("vpsCp0", { primaryIpv4: undefined })],
  ["accepts", ["ai CNAME @", "@ A 5.78.43.147"], {}],
  ["accepts", ["ai CNAME www"], {}],
  ["rejects", ["ai CNAME www", "www CNAME ai"], {}],
  ["warns of", ["ai A 192.0.2.1"], wildcard],
  ["warns of", ["ai A 5.78.43.147 | 192.0.2.1"], {}],
  ["warns of", ["ai AAAA 2001:db8::1"], {}],
  ["warns of", [], { gateway: { hostnames: ["ai.example.org", "ns1.example.org"] } }],
  ["rejects", ["git AAAA 2001:db8::1"], app],
  ["rejects", ["git A 192.0.2.1"], app],
  ["warns of", ["www A 192.0.2.1"], {}],
  ["warns of", ["www CNAME pages.example.net."], {}],
  ["accepts", ["_acme-challenge.mail TXT token", "_acme-challenge CNAME a.example.net."], {}],
  ["warns of", ["_acme-challenge.www TXT token"], {}],
  ["rejects", ["_acme-challenge CNAME a.example.net."], app],
  ["accepts", ["sub NS ns.example.net.", "@ MX 10 mail.sub"], {}],
  ["accepts", ["@ CAA 0 iodef mailto:ops@example.org", "shop CAA 0 issue ca.example"], {}],
  ["accepts", ['@ CAA 0 issue ca.example | 0 issue "letsencrypt.org; accounturi=x"'], {}],
  ["accepts", ["@ CAA 0 issue ca.example | 0 issuewild letsencrypt.org"], wildcard],
  ["accepts", [noWildcards], {}],
  ["rejects", [noWildcards], app],
  ["rejects", ["@ CAA 0 issue letsencrypt.org", "www CAA 0 issue ca.example"], {}],
  ["rejects", ['@ CAA 0 issue "letsencrypt.org; validationmethods=http-01"'], {}],
])("%s %j (case %#)", (expected, lines, overrides) => {
  expect(verdict(lines, overrides)).toBe(expected);
});
