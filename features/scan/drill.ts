import { programDrill } from "../../drills/harness/declaration";

export default programDrill({
  name: "scan",
  description:
    "real Nuclei in the job's pod: a finding, none, targets that are down, and missing templates",
  dueAfter: "features/scan",
  tools: ["real-node", "nuclei"],
  programs: ["features/scan/drill/main.ts"],
});
