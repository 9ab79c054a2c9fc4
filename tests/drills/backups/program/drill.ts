import { backupTools, programDrill } from "../../harness/declaration";

export default programDrill({
  name: "program",
  description:
    "the five components in an ordinary TypeScript project: offline commands, the lab, plain Pulumi, a new worker, an upgrade, and a restore with real restic",
  tools: [...backupTools, "etcdctl"],
  programs: ["tests/drills/backups/program/main.ts"],
});
