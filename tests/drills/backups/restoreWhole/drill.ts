import { backupTools, programDrill } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { deployAsWritten } from "../../grounds/deploySteps";

const plainPulumi = programDrill({
  name: "plain-pulumi",
  description:
    "the manual's steps deploy an installed project; plain 'pulumi up' backs up an application with real restic before its new version, and keeps out of another cluster's backups",
  tools: backupTools,
  programs: ["tests/drills/backups/restoreWhole/main.ts --plain"],
});

export default [
  programDrill({
    name: "restore-whole",
    description:
      "'hybrid restore' with real restic: every file, a vanished backup, second runs, kills and cut connections",
    tools: backupTools,
    programs: ["tests/drills/backups/restoreWhole/main.ts"],
  }),
  programDrill({
    name: "restore-databases",
    description:
      "'hybrid restore' with real PostgreSQL, Barman and OpenBao: a failing bucket, a gap, and 31 and 400 days later",
    tools: [...backupTools, "postgres-server", "bao"],
    programs: ["tests/drills/backups/restoreWhole/databases/main.ts"],
  }),
  programDrill({
    name: "archive-server",
    description:
      "the server that encrypts PostgreSQL's archive, with real Barman: no row in the bucket, a failing bucket, a kill, and a large base backup",
    tools: ["pulumi", "gofakes3", "postgres-server"],
    programs: ["tests/drills/backups/restoreWhole/databases/archiveServer.ts"],
  }),
  ...Object.entries({
    new: "no object of the bucket has a row of real PostgreSQL, and the sheet restores a moment",
    release: "the sheet of 0.8.0 restores its unencrypted archive of PostgreSQL, also to a moment",
    update:
      "an update encrypts the archive of 0.8.0; the sheet restores both forms, and the old files expire after a test",
  }).map(([part, description]) =>
    programDrill({
      name: `archive-${part}`,
      description,
      tools: [...backupTools, "postgres-server"],
      programs: [`tests/drills/backups/restoreWhole/databases/main.ts --${part}`],
    }),
  ),
  programDrill({
    name: "restore-seeded",
    description:
      "rounds of a loss, an edit of the stack file and a fault of a backup, a copy of a disk or a silent node, with real files and rows: ROUNDS=<number> SEED=<number> FAULTS=<pattern>",
    dueAfter: "cli/commands/restore or cli/backups",
    tools: [...backupTools, "postgres-server"],
    programs: ["tests/drills/backups/restoreWhole/seeded/main.ts"],
  }),
  programDrill({
    name: "restore-package",
    description:
      "the package restores from a sheet of 0.5.0, and stays installed; real PostgreSQL on a wrong timeline, and an archive without its end",
    tools: [...backupTools, "postgres-server"],
    programs: ["tests/drills/backups/restoreWhole/package/main.ts"],
  }),
  programDrill({
    name: "restore-machine",
    description:
      "'hybrid restore' with real restic on an existing machine: with its disk lost, with its volumes kept, and from a VM",
    tools: backupTools,
    programs: ["tests/drills/backups/restoreWhole/main.ts --machine"],
  }),
  programDrill({
    name: "restore-shares",
    description:
      "'hybrid restore' with real restic on two machines: each of them is lost, disks die, also during a backup, and the shares move to another stack",
    tools: [...backupTools, "bao"],
    programs: ["tests/drills/backups/restoreWhole/main.ts --two-machines"],
  }),
  {
    ...plainPulumi,
    run: async (context: DrillContext) => {
      await deployAsWritten(context);
      await plainPulumi.run(context);
    },
  },
  programDrill({
    name: "plain-pulumi-postgres",
    description:
      "plain 'pulumi up' archives the last row of real PostgreSQL before a new version, and takes a base backup in a new folder",
    dueAfter: "components/hybridCluster/protection or cli/deploy/plain",
    tools: [...backupTools, "postgres-server"],
    programs: ["tests/drills/backups/restoreWhole/databases/main.ts --plain"],
  }),
  programDrill({
    name: "release-data",
    description:
      "the last release deploys and backs up; 'hybrid up' and plain 'pulumi up' keep its files, and its backups and its sheet restore them",
    tools: backupTools,
    programs: [
      "tests/drills/backups/restoreWhole/main.ts --update",
      "tests/drills/backups/restoreWhole/main.ts --update --pulumi",
    ],
  }),
  programDrill({
    name: "release-unsaved",
    description:
      "a cluster of the last release with a share, SQLite and PostgreSQL outside its volume takes the update, and loses nothing on the printed way",
    tools: [...backupTools, "bao"],
    programs: ["tests/drills/backups/restoreWhole/main.ts --unsaved"],
  }),
];
