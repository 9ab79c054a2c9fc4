import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "proxy",
  description: "real nginx and Caddy as rendered: keys, rotation, limits, streams, path encodings",
  tools: ["npm"],
  programs: ["tests/drills/network/proxy/main.ts"],
});
