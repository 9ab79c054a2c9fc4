import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "ready-made",
  description: "real ready-made applications as rendered: first password, strangers, the login",
  tools: ["real-node"],
  programs: ["drills/apps/ready-made/main.ts"],
});
