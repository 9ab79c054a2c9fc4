import { textAt } from "../../../../base/json";
import { onSite } from "../../../../config/names/siteLabel";
import { inPrimary } from "../../../../platform/features/postgres/backups";
import { cloudNativePg } from "../../../../platform/features/postgres/chart";
import {
  areApplied,
  becomesHealthy,
  operatorImage,
  postgresImage,
} from "../../grounds/realNode/postgres/deployment";
import type { Drill } from "../../harness/drill";
import { becomesReady, type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import { busyboxImage } from "../../grounds/realNode/pods/busyboxImage";
import { giteaImage } from "../../grounds/realNode/ready-made/images";
import { Visitor } from "../../grounds/realNode/ready-made/visitor";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import {
  authorImage,
  hookHeader,
  oldFolder,
  oldKey,
  owner,
  repository,
  startOldHost,
  writeComposeFile,
  writeOldData,
} from "./oldHost";
import { deploy, shell, stackText, writeProject } from "./project";

export const options = {
  images: [giteaImage, busyboxImage, authorImage, postgresImage, operatorImage(cloudNativePg.name)],
  nodes: [{ name: "home-0", labels: onSite("home") }],
  needs: { programs: [cloudNativePg.name] },
};

const cluster = "git-db";

/** The owners of the tables, as the superuser sees them. Empty without a table. */
async function tableOwners({ stage }: Context): Promise<string> {
  const sql = "SELECT DISTINCT tableowner FROM pg_tables WHERE schemaname = 'public'";
  return (await stage.kubectl(...inPrimary(cluster, "psql", "-At", "app_git", "-c", sql))).trim();
}

async function refuses(context: Context, line: string, code: number, text: string) {
  const output = await shell(context, line, code);
  context.check(`it reports '${text}'`, output.includes(text), true);
  return output;
}

const entries: Drill<RealNodeStage> = {
  name: "entries",
  description: "a compose file with Gitea becomes entries that need no edit",
  run: async (context) => {
    await startOldHost(context);
    writeProject();
    writeComposeFile();
    const before = stackText();
    await shell(context, `hybrid import ${oldFolder} --domain example.org --offline --write`);
    context.check("the owner's lines stay", stackText().startsWith(before), true);
    context.check("the old key is in clear", stackText().includes(oldKey), false);
    await deploy(context, { stopped: true });
    await writeOldData(context);
    await becomesHealthy(context, cluster, 1);
    await areApplied(context, 1);
  },
};

const database: Drill<RealNodeStage> = {
  name: "database",
  description: "a complete dump is loaded as the application's role, and only into no tables",
  run: async (context) => {
    const load = "hybrid app copy git - --database";
    await refuses(context, `head -n -20 ${oldFolder}/forge.sql | ${load}`, 2, "without its end");
    context.check("tables after half a dump", await tableOwners(context), "");
    await shell(context, `gzip <${oldFolder}/forge.sql | ${load}`);
    context.check("owners of the tables", await tableOwners(context), "app_git");

    const again = `hybrid app copy git ${oldFolder}/forge.dump --database`;
    const refusal = await refuses(context, again, 1, "expected an empty database");
    await shell(context, /kubectl .*/.exec(refusal)?.[0] ?? "false");
    await shell(context, again);
    context.check("owners after the custom format", await tableOwners(context), "app_git");
  },
};

const directories: Drill<RealNodeStage> = {
  name: "directories",
  description: "each directory is copied into its volume, and only into an empty one",
  run: async (context) => {
    const copy = `hybrid app copy git ${oldFolder}/git`;
    await refuses(context, "mkdir -p none/a; hybrid app copy git none", 2, "which has none");
    // Its archive has only directories.
    const ssh = `mkdir -p bin; printf '#!/bin/sh\\nexec sh -c "$3"' >bin/ssh; chmod +x bin/ssh`;
    await refuses(
      context,
      `${ssh}; PATH=$PWD/bin:$PATH; hybrid app copy git old:none`,
      2,
      "has none",
    );
    await shell(context, copy);
    await refuses(context, copy, 1, "expected an empty volume");
    await shell(context, `hybrid app copy pages ${oldFolder}/keys --volume /keys`);
  },
};

const served: Drill<RealNodeStage> = {
  name: "served",
  description: "Gitea serves the old files and rows, and decrypts with the old key",
  run: async (context) => {
    await deploy(context);
    await becomesReady(context, "git");
    await becomesReady(context, "pages");
    const visitor = await Visitor.of(context, "git", "git.example.org");
    const read = (path: string) => visitor.send(`${repository}${path}`, { headers: owner });
    const readme = async (): Promise<string> => (await read("/raw/README.md")).body.trim();
    await context.eventually("a file, for the old account", "# notes\n\nGrüße", readme, 60);
    context.check("for a stranger", await visitor.statusOf(`${repository}/raw/README.md`), 404);
    context.check(
      "its address",
      textAt((await read("")).json(), "html_url"),
      "https://git.example.org/alice/notes",
    );
    context.check(
      "the encrypted header of the webhook",
      textAt((await read("/hooks/1")).json(), "authorization_header"),
      hookHeader,
    );
    const created = { headers: owner, body: { name: "new", auto_init: true } };
    context.check("a new repository", await visitor.statusOf("/api/v1/user/repos", created), 201);

    const stat = (app: string, ...files: readonly string[]): Promise<string> =>
      shellOf(context, app, `deployment/${app}`, app)(`stat -c '%u:%g %a' ${files.join(" ")}`);
    const privateKey = "/var/lib/gitea/jwt/private.pem";
    context.check("a private file of a user", await stat("git", privateKey), "1000:1000 600");
    context.check(
      "an old volume of root, beside another user",
      await stat("pages", "/keys", "/keys/host.key"),
      "0:0 755\n0:0 600",
    );
    const pages = await Visitor.of(context, "pages", "pages.example.org");
    const page = async (): Promise<string> => (await pages.send("/")).body;
    await context.eventually("that user writes to a new volume", "written\n", page, 60);
    context.check("a file of its image", (await pages.send("/about")).body, "us");

    await shell(context, `hybrid app copy git ${oldFolder}/git --replace`);
    await becomesReady(context, "git");
    await context.eventually("after a copy while it ran", "# notes\n\nGrüße", readme, 60);
    context.check("the private file", await stat("git", privateKey), "1000:1000 600");
  },
};

/** It sends its archive, notes the process of its command, and keeps the connection open until that has ended. */
const slowSsh = `#!/bin/sh
sh -c "$3" | head -c 20480; echo $PPID >copying; while kill -0 $PPID 2>/dev/null; do sleep 1; done`;

const killed: Drill<RealNodeStage> = {
  name: "killed",
  description: "a second copy is refused, and a restart ends a copy that was killed",
  run: async (context) => {
    const start = `(exec >copy.log 2>&1; PATH=$PWD/bin:$PATH; hybrid app copy git old:${oldFolder}/git --replace) &`;
    const script = `cat >bin/ssh <<'END'\n${slowSsh}\nEND\n${start}`;
    await shell(context, `${script}\ntimeout 120 sh -c 'until [ -s copying ]; do sleep 1; done'`);
    await refuses(context, `hybrid app copy git ${oldFolder}/git --replace`, 1, "is running");
    await shell(context, 'kill -9 "$(cat copying)"');
    await refuses(context, "hybrid app backup git", 1, "Fix: hybrid app restart git");
    await shell(context, "hybrid app restart git");
    const pods = await shell(context, "kubectl -n git get pods");
    context.check("pods of the copy", pods.includes("hybrid-copy"), false);
    const files = await shellOf(context, "git", "deployment/git", "git")("ls -A /var/lib/gitea");
    context.check(
      "the volume",
      [files.includes("jwt"), files.includes(".hybrid-copy")],
      [true, false],
    );
  },
};

export const drills = [entries, database, directories, served, killed];
