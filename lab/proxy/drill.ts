import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "proxy",
  description: "real nginx and Caddy as rendered: keys, rotation, limits, streams, path encodings",
  tools: ["npm"],
  programs: ["lab/proxy/main.ts"],
});
