import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "reloader",
  description:
    "the real Reloader restarts pods and starts no job; the status names a change that it has missed",
  tools: ["real-node", "reloader"],
  programs: ["tests/drills/secrets/reloader/main.ts"],
});
