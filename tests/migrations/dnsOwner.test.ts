import { keptOwnerId } from "../../migrations/state/dnsOwner";
import { dnsRelease } from "../support/dnsRelease";
import { settings } from "../support/settings";

const provider = { name: "cloudflare" as const, zones: ["example.org"] };

it.each([
  [
    "the name of the cluster",
    "hybrid",
    { provider },
    [{ path: "dns.provider.ownerId", value: "hybrid" }],
  ],
  ["a generated ID", "hybrid-0123456789ab", { provider }, []],
  [
    "an ID that the stack file replaces",
    "hybrid",
    { provider: { ...provider, ownerId: "own" } },
    [],
  ],
  ["a provider that the stack file has lost", "hybrid", {}, []],
])("the edits for %s", (_, deployed, dns, changes) => {
  expect(keptOwnerId(settings({ dns }), [dnsRelease(deployed)])).toEqual(changes);
});
