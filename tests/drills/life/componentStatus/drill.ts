import { programDrill } from "../../harness/declaration";

const main = "tests/drills/life/componentStatus/main.ts";

export default [
  programDrill({
    name: "status-etcd",
    description: "'hybrid status' names a full etcd, a lost member and a lost quorum",
    tools: ["real-node", "etcdctl"],
    programs: [`${main} --only store`],
  }),
  programDrill({
    name: "status-quorums",
    description: "'hybrid status' names the failures of Galera and OpenBao in real pods",
    dueAfter: "the status of the components, or the probes of Galera or Vault",
    tools: ["real-node", "bao"],
    programs: [`${main} --only quorums`],
  }),
];
