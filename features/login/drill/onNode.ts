import { keepLogs, runDrills } from "../../../drills/grounds/daemons/run";
import { runOnRealNode } from "../../../drills/grounds/realNode/run";
import { directory } from "../../../drills/grounds/daemons/vault/configuration";
import { groups } from "./groups";
import { hostnames } from "./stack";

/* `node start.js features/login/drill/onNode.ts [--logs <directory>]`: the part of the drill that needs a real node. */

const needs = { commands: { openssl: "openssl" }, programs: ["oauth2-proxy"] };

runOnRealNode(
  __filename,
  { images: groups.images, hostnames: [hostnames.provider], needs },
  async (stage) => {
    try {
      return await runDrills(stage, [groups]);
    } finally {
      keepLogs(directory);
    }
  },
);
