import { type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import { becomesHealthy, sqlOf } from "../../grounds/realNode/postgres/deployment";

/** Commits 20 rows a second, and reconnects. psql prints the key of a row after its commit has returned. */
const writer = `export PGCONNECT_TIMEOUT=5
while [ ! -e /tmp/stop ]; do
  while [ ! -e /tmp/stop ] && echo 'INSERT INTO writes DEFAULT VALUES RETURNING id;'; do sleep 0.05; done |
    psql -qAt -v ON_ERROR_STOP=1 -d 'tcp_user_timeout=10000 keepalives_idle=5 keepalives_interval=2'
  sleep 1
done`;

const inApp = (context: Context, app: string) => shellOf(context, app, `deployment/${app}`);

const acknowledged = async (context: Context, app: string): Promise<readonly string[]> =>
  (await inApp(context, app)("cat /tmp/acknowledged")).match(/^[\da-f-]{36}$/gm) ?? [];

export async function writesContinue(context: Context, app = "wiki"): Promise<void> {
  const { length } = await acknowledged(context, app);
  const hasMore = async () => (await acknowledged(context, app)).length > length + 40;
  await context.eventually("writes continue", true, hasMore, 600);
}

export async function nothingIsLost(context: Context, app = "wiki"): Promise<void> {
  const ids = await acknowledged(context, app);
  const stored = new Set((await sqlOf(context, app)("SELECT id FROM writes")).split("\n"));
  context.check(
    `lost of ${ids.length} acknowledged writes`,
    ids.filter((id) => !stored.has(id)).length,
    0,
  );
  const pause =
    "SELECT max(gap)::interval(0) FROM (SELECT at - lag(at) OVER (ORDER BY at) AS gap FROM writes)";
  context.measure("longest pause so far", await sqlOf(context, app)(pause));
}

export async function startWriter(context: Context, app = "wiki"): Promise<void> {
  const table = `SET client_min_messages = warning;
    CREATE TABLE IF NOT EXISTS writes (id uuid DEFAULT uuidv4(), at timestamptz DEFAULT now());
    TRUNCATE writes`;
  context.check("table", await sqlOf(context, app)(table), "");
  await inApp(context, app)(`rm -f /tmp/stop; cat >/tmp/writer <<'END'\n${writer}\nEND`);
  // A subshell would keep the output of kubectl open.
  await inApp(
    context,
    app,
  )("sh -c 'sh /tmp/writer; rm /tmp/writer' </dev/null >/tmp/acknowledged 2>/tmp/errors &");
  await writesContinue(context, app);
}

export async function stopWriter(context: Context, app = "wiki"): Promise<void> {
  await inApp(context, app)("touch /tmp/stop; while [ -e /tmp/writer ]; do sleep 0.2; done");
}

/** The client of an application writes during `work`, and must lose nothing. */
export async function whileWriting(
  context: Context,
  work: () => Promise<void>,
  app = "wiki",
): Promise<void> {
  await startWriter(context, app);
  await work();
  await writesContinue(context, app);
  await nothingIsLost(context, app);
  await becomesHealthy(context, "postgres", 3);
  await nothingIsLost(context, app);
  await stopWriter(context, app);
}
