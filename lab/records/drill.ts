import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "records",
  description: "API calls of ExternalDNS and powerdns-operator at once: deadlocks, outages, owners",
  tools: [],
  programs: ["lab/records/main.ts"],
});
