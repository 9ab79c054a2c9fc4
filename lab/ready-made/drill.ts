import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "ready-made",
  description: "real ready-made applications as rendered: first password, strangers, the login",
  tools: ["real-node"],
  programs: ["lab/ready-made/main.ts"],
});
