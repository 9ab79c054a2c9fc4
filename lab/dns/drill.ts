import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "dns",
  description: "real PowerDNS on Galera: answers while the database fails, DNSSEC, load, migration",
  tools: [],
  programs: ["lab/dns/main.ts"],
});
