import type { Drill } from "../../../harness/drill";
import { prints, refuses, start } from "../../../grounds/realNode/pods/commandLines";
import { becomesReady, type Context } from "../../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../../grounds/realNode/stage";
import { inPrimary } from "../../../../../platform/features/postgres/backups";
import { deploy } from "./move";

const shell = (app: string): string => `hybrid app shell ${app} --database -- -qAt`;
const whoAmI = "-c 'SELECT current_user'";

async function inTerminal(context: Context): Promise<void> {
  const { child, lines, ended } = start(context, "hybrid app shell wiki --database", true);
  await context.eventually("the prompt of a user without privileges", true, () =>
    lines().some((line) => line.includes("app_wiki=>")),
  );
  child.stdin.write("\\q\n");
  context.check("the end of the session", (await ended).code, 0);
}

export const psql: Drill<RealNodeStage> = {
  name: "psql",
  description: "hybrid app shell --database has the rights of the application, and no more",
  run: async (context) => {
    const { stage } = context;
    if ((await stage.pods("wiki")).length === 0) {
      await context.step("deployment", () => deploy(context));
    }
    const wiki = shell("wiki");
    await prints(context, `echo 'SELECT current_user' | ${shell("photos")}`, 0, "app_photos");
    await prints(context, `${wiki} -c 'RESET ROLE' ${whoAmI}`, 0, "app_wiki");
    await prints(context, `${wiki} -c '\\c dbname=app_wiki' ${whoAmI}`, 0, "app_wiki");
    await refuses(context, `${wiki} -c 'SET ROLE postgres'`, 1, "permission denied");
    await refuses(context, `${wiki} -U postgres ${whoAmI}`, 2, "pg_hba.conf rejects");
    await refuses(context, `echo 'SELECT 1/0' | ${wiki} -v ON_ERROR_STOP=1`, 3, "division by zero");
    await inTerminal(context);

    const scale = (count: number) =>
      stage.kubectl("scale", "-n", "wiki", "deployment/wiki", `--replicas=${count}`);
    await scale(0);
    await context.eventually("its pods", 0, async () => (await stage.pods("wiki")).length, 120);
    await prints(context, `${wiki} ${whoAmI}`, 0, "app_wiki");
    await scale(1);
    await becomesReady(context, "wiki");

    const files = await stage.kubectl(...inPrimary("postgres", "ls", "/dev/shm"));
    context.check("a file with a password remains", files.includes("hybrid-"), false);
  },
};
