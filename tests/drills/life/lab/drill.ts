import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "lab-twice",
  description:
    "'hybrid lab' deploys the README's stack and the production example; a second run changes nothing",
  tools: ["cluster", "kubectl"],
  programs: ["tests/drills/life/lab/main.ts"],
});
