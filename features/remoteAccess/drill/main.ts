import { program } from "../../../config/base/root";
import { missingForCilium } from "../../../drills/grounds/cilium/prerequisites";
import { runExamples } from "../../../drills/grounds/cilium/runExamples";
import { missingPrerequisites } from "../../../drills/grounds/daemons/prerequisites";
import { streamModule } from "./programs";
import { shapes } from "./stack";

/* `node start.js features/remoteAccess/drill/main.ts [--only hybrid|one-vm] [--logs <directory>]` */

runExamples(shapes, program("features/remoteAccess/drill/cluster.ts"), [
  ...missingForCilium(),
  ...missingPrerequisites({
    commands: {
      "wg-quick": "wireguard-tools",
      caddy: "caddy",
      nginx: "nginx",
      zbarimg: "zbar-tools",
    },
    files: { [streamModule]: "libnginx-mod-stream" },
  }),
]);
