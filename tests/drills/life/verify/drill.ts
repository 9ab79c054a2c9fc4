import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "verify",
  description: "'hybrid verify' on three real nodes: it passes, and names each planted fault",
  tools: ["real-node", "gateway-api", "kube-network-policies"],
  programs: ["tests/drills/life/verify/main.ts"],
});
