import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "acme",
  description: "certificates by DNS-01 from a real ACME server: wildcards, refusals, waits",
  tools: ["pebble", "acme-order"],
  programs: ["tests/drills/dns/acme/main.ts"],
});
