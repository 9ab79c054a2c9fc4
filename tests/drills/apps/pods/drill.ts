import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "pods",
  description: "real pods on a real node: applications, jobs, backups, the name servers, OpenBao",
  tools: ["real-node", "bao", "gofakes3"],
  programs: ["tests/drills/apps/pods/main.ts"],
});
