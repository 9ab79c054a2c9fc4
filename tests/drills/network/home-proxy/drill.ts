import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "home-proxy",
  description:
    "real Caddy as rendered, without the internet: served from the LAN, refused from elsewhere, renewal",
  tools: [],
  programs: ["tests/drills/network/home-proxy/main.ts"],
});
