import { programDrill } from "../../harness/declaration";

export default [
  programDrill({
    name: "volumes",
    description:
      "volume backups with real restic, rclone and S3: isolation, retention, damage, SQLite",
    tools: ["control-plane", "gofakes3", "restic"],
    programs: ["drills/backups/volumes/main.ts"],
  }),
  programDrill({
    name: "volumes-long",
    description: "the long scenarios of the drill 'volumes', such as a failing bucket",
    tools: ["control-plane", "gofakes3", "restic"],
    programs: ["drills/backups/volumes/main.ts --long"],
  }),
];
