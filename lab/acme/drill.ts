import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "acme",
  description: "certificates by DNS-01 from a real ACME server: wildcards, refusals, waits",
  tools: ["pebble", "acme-order"],
  programs: ["lab/acme/main.ts"],
});
