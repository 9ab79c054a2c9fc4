import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "import",
  description:
    "a compose file with real Gitea moves to a real node with its directory, its dump and its key",
  tools: ["real-node", "postgres"],
  programs: ["tests/drills/apps/import/main.ts"],
});
