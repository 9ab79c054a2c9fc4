import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "import",
  description:
    "a compose file with real Gitea moves to a real node with its directory, its dump and its key",
  tools: ["real-node", "postgres"],
  programs: ["lab/import/main.ts"],
});
