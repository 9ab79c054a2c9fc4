import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "real-node",
  description: "two real kubelets: confinement, pod network, DNS, memory limits, a killed node",
  tools: ["real-node"],
  programs: ["tests/drills/nodes/realNode/main.ts"],
});
