import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "rfc2136",
  description:
    "real ExternalDNS and PowerDNS: records, foreign records, wrong keys, a private root",
  tools: ["control-plane", "kubectl", "gateway-api", "pebble", "acme-order", "external-dns"],
  programs: ["tests/drills/dns/rfc2136/main.ts"],
});
