import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "records",
  description: "API calls of ExternalDNS and powerdns-operator at once: deadlocks, outages, owners",
  tools: [],
  programs: ["tests/drills/dns/records/main.ts"],
});
