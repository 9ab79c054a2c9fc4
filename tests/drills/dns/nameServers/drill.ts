import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "dns",
  description: "real PowerDNS on Galera: answers while the database fails, DNSSEC, load, migration",
  tools: [],
  programs: ["tests/drills/dns/nameServers/main.ts"],
});
