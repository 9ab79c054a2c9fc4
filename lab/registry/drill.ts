import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "registry",
  description: "the real registry as rendered, and containerd: caches, fallback, login, pushes",
  tools: [],
  programs: ["lab/registry/main.ts"],
});
