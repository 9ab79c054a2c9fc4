import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "scan",
  description:
    "real Nuclei in the job's pod: a finding, none, targets that are down, and missing templates",
  dueAfter: "platform/features/scan",
  tools: ["real-node", "nuclei"],
  programs: ["tests/drills/features/scan/main.ts"],
});
