import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "restore-data",
  description:
    "a real node loses its cluster, its disks or both, and no pod starts before its data is back",
  tools: [
    "real-node",
    "pulumi",
    "gateway-api",
    "gofakes3",
    "postgres",
    "barman",
    "self-service",
    "bao",
    "restic",
  ],
  programs: ["tests/drills/backups/restoreData/main.ts"],
});
