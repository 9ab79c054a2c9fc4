import { defineCommand } from "../../../stack/command";

export const appCopyCommand = defineCommand({
  name: "app copy",
  summary: "copy a directory into a volume of an application, or a dump into its empty database",
  details:
    "Deploy the application with 'stopped: true' first, so that it creates no data of its own. One that runs is stopped while its volume is filled. An empty source is refused. Where backups exist, it first saves the files that it replaces, or the database, and prints the command that undoes the copy. A transfer that fails changes nothing, and one whose connection breaks starts again.",
  stack: "optional",
  arguments: [
    { name: "<app>", description: "its name in hybrid:apps" },
    {
      name: "<source>",
      isPath: true,
      description:
        "a directory, or [user@]host:directory for ssh; with --database a file of pg_dump, or - for standard input",
    },
  ],
  options: {
    volume: {
      value: "path",
      description:
        "a path of 'volumes' or 'shared', or a directory below it; by default the only volume",
    },
    owner: {
      value: "id",
      description:
        "the owner of the files; by default the user of the volume, and for root the old owners",
    },
    replace: { description: "delete the files that the volume has, after the copy has arrived" },
    skipBackup: { description: "do not save the files or the database first" },
    database: { description: "load a dump of PostgreSQL, as the role of the application" },
  },
  needs: () => ({ tools: ["kubectl"] }),
  examples: [
    "hybrid app copy wiki root@old.example.org:/srv/wiki/uploads --volume /app/uploads",
    "hybrid app copy wiki wiki.dump --database",
  ],
  load: () => import("./run"),
});
