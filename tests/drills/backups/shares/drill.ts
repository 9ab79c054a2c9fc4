import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "shares",
  description:
    "shares of a machine on a real node: two users, existing files, a missing disk, a new disk, an emptied share",
  tools: ["real-node", "pulumi", "gateway-api", "gofakes3", "local-path"],
  programs: ["tests/drills/backups/shares/main.ts"],
});
