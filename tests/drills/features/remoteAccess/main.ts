import { program } from "../../../../base/root";
import { missingForCilium } from "../../grounds/cilium/prerequisites";
import { runExamples } from "../../grounds/cilium/runExamples";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { streamModule } from "./programs";
import { shapes } from "./stack";

/* `node start.js tests/drills/features/remoteAccess/main.ts [--only hybrid|one-vm] [--logs <directory>]` */

runExamples(shapes, program("tests/drills/features/remoteAccess/cluster.ts"), [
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
