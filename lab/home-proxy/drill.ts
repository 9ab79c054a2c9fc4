import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "home-proxy",
  description:
    "real Caddy as rendered, without the internet: served from the LAN, refused from elsewhere, renewal",
  tools: [],
  programs: ["lab/home-proxy/main.ts"],
});
