import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { directory } from "../../grounds/daemons/vault/configuration";
import { groups } from "./groups";
import { hostnames } from "./stack";

/* `node start.js tests/drills/features/login/onNode.ts [--logs <directory>]`: the part of the drill that needs a real node. */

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
