import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "cilium",
  description:
    "real Cilium and cert-manager under the examples: certificates, flows, denials, the update of DNS, Hubble",
  tools: ["cilium"],
  programs: ["tests/drills/network/cilium/main.ts"],
});
