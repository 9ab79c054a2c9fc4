import { onSite } from "../../../../../config/names/siteLabel";
import { runDrills } from "../../../grounds/daemons/run";
import { runOnRealNode } from "../../../grounds/realNode/run";
import { formerImage, options } from "../../../grounds/realNode/postgres/deployment";
import { connections } from "./connections";
import { encryption } from "./encryption";
import { withoutReserve, withReserve } from "./fullDisk";
import { loss } from "./loss";
import { move } from "./move";
import { psql } from "./psql";
import { nodeName } from "./stack";

/*
 * `node start.js tests/drills/features/postgres/oneNode/main.ts [--logs <directory>]`. Each part needs those before it, except for
 * `--only psql`, `--only lost`, `--only move` and `--only encryption`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

// kubectl would leave its cache in the home directory.
process.env["KUBECACHEDIR"] = "/run/kubectl";

const oneNode = {
  ...options,
  images: options.images.filter((image) => image !== formerImage),
  nodes: [{ name: nodeName, labels: onSite("home") }],
  needs: {
    ...options.needs,
    devices: ["/dev/loop-control"],
    commands: {
      ...options.needs.commands,
      "mkfs.xfs": "xfsprogs",
      "mkfs.ext4": "e2fsprogs",
      script: "bsdutils",
    },
  },
};

runOnRealNode(__filename, oneNode, (stage) =>
  runDrills(stage, [withoutReserve, withReserve, connections, psql, loss, move, encryption]),
);
