import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "models",
  description:
    "real Ollama behind its proxy: a refused download, status, verify without a GPU, long prompts",
  tools: ["real-node"],
  programs: ["tests/drills/apps/models/main.ts"],
});
