import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "real-node",
  description: "two real kubelets: confinement, pod network, DNS, memory limits, a killed node",
  tools: ["real-node"],
  programs: ["lab/realNode/main.ts"],
});
