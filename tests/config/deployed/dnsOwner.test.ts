import { defaultOwnerId, keptOwnerId } from "../../../config/deployed/state/dnsOwner";
import { dnsRelease } from "../../support/dnsRelease";
import { settings } from "../../support/settings";

const provider = { name: "cloudflare" as const, zones: ["example.org"] };
const seed = {
  urn: "urn:pulumi:main::hybrid::hybrid:secrets:PersistentAuth$random:index/randomBytes:RandomBytes::auth-seed",
  type: "random:index/randomBytes:RandomBytes",
  outputs: { base64: btoa("seed") },
};

it.each([
  [
    "the name of the cluster",
    "hybrid",
    { provider },
    [{ path: "dns.provider.ownerId", value: "hybrid" }],
  ],
  ["the ID of its seed", defaultOwnerId("hybrid", btoa("seed")), { provider }, []],
  [
    "the ID of a former seed",
    "hybrid-0123456789ab",
    { provider },
    [{ path: "dns.provider.ownerId", value: "hybrid-0123456789ab" }],
  ],
  [
    "an ID that the stack file replaces",
    "hybrid",
    { provider: { ...provider, ownerId: "own" } },
    [],
  ],
  ["a provider that the stack file has lost", "hybrid", {}, []],
])("the edits for %s", (_, deployed, dns, changes) => {
  expect(keptOwnerId(settings({ dns }), [seed, dnsRelease(deployed)])).toEqual(changes);
});
