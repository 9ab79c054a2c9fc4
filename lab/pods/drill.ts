import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "pods",
  description: "real pods on a real node: applications, jobs, backups, the name servers, OpenBao",
  tools: ["real-node", "bao", "gofakes3"],
  programs: ["lab/pods/main.ts"],
});
