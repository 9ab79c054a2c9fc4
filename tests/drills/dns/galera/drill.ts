import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "galera",
  description: "three real Galera nodes: kills, partition, cold start, restore; no write is lost",
  tools: [],
  programs: ["tests/drills/dns/galera/main.ts"],
});
