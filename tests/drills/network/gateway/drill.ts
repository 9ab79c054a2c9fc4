import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "gateway",
  description:
    "Cilium's translation in a real Envoy: routes of tenants, the visitor's address, large transfers, outages",
  tools: ["gateway", "control-plane", "kubectl", "pulumi"],
  programs: ["tests/drills/network/gateway/main.ts"],
});
