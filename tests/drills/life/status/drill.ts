import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "status",
  description: "'hybrid status' on two real nodes: it names the cause of each broken application",
  tools: ["real-node"],
  programs: ["tests/drills/life/status/main.ts"],
});
