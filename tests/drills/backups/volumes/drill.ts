import { programDrill } from "../../harness/declaration";

export default [
  programDrill({
    name: "volumes",
    description:
      "volume backups with real restic, rclone and S3: isolation, retention, damage, SQLite",
    tools: ["control-plane", "gofakes3", "restic", "pulumi"],
    programs: ["tests/drills/backups/volumes/main.ts"],
  }),
  programDrill({
    name: "volumes-long",
    description: "the long scenarios of the drill 'volumes', such as a failing bucket",
    dueAfter: "platform/backups/components, or the version of restic or rclone",
    tools: ["control-plane", "gofakes3", "restic", "pulumi"],
    programs: ["tests/drills/backups/volumes/main.ts --long"],
  }),
];
