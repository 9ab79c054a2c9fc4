import { ownerTools, programDrill } from "../../harness/declaration";
import { missingOfGivenTalos } from "../talos/programs";

const main = "tests/drills/nodes/talosCluster/main.ts";
const common = {
  group: "first-up",
  tools: [...ownerTools, "talos-container", "wireguard-go"],
  missing: missingOfGivenTalos,
};

export default [
  programDrill({
    ...common,
    name: "first-up-one-node",
    description:
      "'hybrid init' and 'hybrid up' on one real Talos node: no change, a patch, a refresh",
    programs: [`${main} --one-node`],
  }),
  programDrill({
    ...common,
    name: "first-up-continued",
    description:
      "the first deployment of 0.5.0 fails on a real Talos node, and 'hybrid up' continues it",
    dueAfter: "the first deployment of a node, or the version of Talos or its plugin",
    programs: [`${main} --one-node --stopped --only again`],
  }),
  programDrill({
    ...common,
    name: "talos-cluster",
    description:
      "'hybrid up' on four real Talos nodes: join without discovery, gate, etcd snapshot, clean shutdown",
    programs: [main],
  }),
];
