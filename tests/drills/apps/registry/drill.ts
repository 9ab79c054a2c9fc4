import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "registry",
  description: "the real registry as rendered, and containerd: caches, fallback, login, pushes",
  tools: ["gateway-api"],
  programs: ["tests/drills/apps/registry/main.ts"],
});
