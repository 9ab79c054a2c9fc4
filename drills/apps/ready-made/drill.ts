import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "ready-made",
  description: "real ready-made applications as rendered: first password, strangers, the login",
  dueAfter: "catalog/apps, or the component App",
  tools: ["real-node"],
  programs: ["drills/apps/ready-made/main.ts"],
});
