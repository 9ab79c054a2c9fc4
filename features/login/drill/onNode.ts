import { keepLogs, runDrills } from "../../../lab/daemons/run";
import { runOnRealNode } from "../../../lab/realNode/run";
import { directory } from "../../../lab/vault/configuration";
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
