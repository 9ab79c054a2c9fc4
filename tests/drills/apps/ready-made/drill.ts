import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "ready-made",
  description: "real ready-made applications as rendered: first password, strangers, the login",
  dueAfter: "platform/readyMade, or the component App",
  tools: ["real-node"],
  programs: ["tests/drills/apps/ready-made/main.ts"],
});
