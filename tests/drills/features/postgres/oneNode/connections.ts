import { textAt } from "../../../../../base/json";
import type { Drill } from "../../../harness/drill";
import { type Context, shellOf } from "../../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../../grounds/realNode/stage";
import { inPrimary } from "../../../../../platform/features/postgres/backups";
import { namespace } from "../../../../../platform/features/postgres/databases";
import { databaseSecret } from "../../../../../platform/features/postgres/requests";
import { sqlOf } from "../../../grounds/realNode/postgres/deployment";
import { priorityDatabase } from "./stack";

/** Opens connections from the pod of an application, one by one, and keeps them. @returns the first refusal */
const takeAll = (context: Context, app: string, url = ""): Promise<string> =>
  shellOf(
    context,
    app,
    `deployment/${app}`,
  )(`while :; do
  answer=$(mktemp)
  psql -qAt ${url} -c "SELECT 'connected'" -c 'SELECT pg_sleep(900)' </dev/null >"$answer" 2>&1 &
  until grep -qE 'connected|failed' "$answer"; do sleep 0.05; done
  grep -q connected "$answer" || break
done
sed -n '1s/.*FATAL: *//p' "$answer"`);

async function countOf({ stage }: Context, user: string): Promise<number> {
  const query = `SELECT count(*) FROM pg_stat_activity WHERE usename = '${user}'`;
  return Number(await stage.kubectl(...inPrimary("postgres", "psql", "-qAtc", query)));
}

/** The value of the series that the alert reads. */
async function metricOf({ stage }: Context, user: string): Promise<string | undefined> {
  const [pod] = await stage.pods(
    namespace,
    "cnpg.io/instanceName=postgres-1,cnpg.io/podRole=instance",
  );
  const response = await fetch(`http://${textAt(pod, "status", "podIP")}:9187/metrics`);
  return new RegExp(`^cnpg_backends_total.*usename="${user}"\\} (\\d+)`, "m").exec(
    await response.text(),
  )?.[1];
}

export const connections: Drill<RealNodeStage> = {
  name: "connections",
  description:
    "one application cannot lock out another, and all together cannot lock out the login",
  run: async (context) => {
    context.check(
      "one takes all",
      await takeAll(context, "wiki"),
      'too many connections for role "app_wiki"',
    );
    context.check("its connections", await countOf(context, "app_wiki"), 50);
    context.check("another connects", await sqlOf(context, "chat-bot")("SELECT 1"), "1");
    await context.eventually("the metric", "50", () => metricOf(context, "app_wiki"));
    context.check(
      "a second takes the rest",
      await takeAll(context, "chat-bot"),
      'remaining connection slots are reserved for roles with privileges of the "pg_use_reserved_connections" role',
    );
    const secret = ["-n", priorityDatabase.namespace, `secret/${databaseSecret}`];
    const url = await context.stage.kubectl(
      "get",
      ...secret,
      "-o=go-template={{.data.url | base64decode}}",
    );
    await takeAll(context, "photos", url);
    // The operator can hold one for a moment.
    const count = await countOf(context, "app_priority");
    context.check(
      `the user with priority gets ${count} connections`,
      Math.abs(count - 20) <= 2,
      true,
    );
    // The next scenario needs connections.
    const release =
      "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename LIKE 'app\\_%'";
    await context.stage.kubectl(...inPrimary("postgres", "psql", "-qAtc", release));
    context.check("the first connects again", await sqlOf(context, "wiki")("SELECT 1"), "1");
  },
};
