import { type Context, shellOf } from "../../../drills/grounds/realNode/pods/podDrill";
import { sqlOf } from "../../../drills/grounds/realNode/postgres/deployment";

/** Commits 20 rows a second, and reconnects. psql prints the key of a row after its commit has returned. */
const writer = `export PGCONNECT_TIMEOUT=5
while [ ! -e /tmp/stop ]; do
  while [ ! -e /tmp/stop ] && echo 'INSERT INTO writes DEFAULT VALUES RETURNING id;'; do sleep 0.05; done |
    psql -qAt -v ON_ERROR_STOP=1 -d 'tcp_user_timeout=10000 keepalives_idle=5 keepalives_interval=2'
  sleep 1
done`;

const inWiki = (context: Context) => shellOf(context, "wiki", "deployment/wiki");

const acknowledged = async (context: Context): Promise<readonly string[]> =>
  (await inWiki(context)("cat /tmp/acknowledged")).match(/^[\da-f-]{36}$/gm) ?? [];

export async function writesContinue(context: Context): Promise<void> {
  const { length } = await acknowledged(context);
  const hasMore = async () => (await acknowledged(context)).length > length + 40;
  await context.eventually("writes continue", true, hasMore, 600);
}

export async function nothingIsLost(context: Context): Promise<void> {
  const ids = await acknowledged(context);
  const stored = new Set((await sqlOf(context, "wiki")("SELECT id FROM writes")).split("\n"));
  context.check(
    `lost of ${ids.length} acknowledged writes`,
    ids.filter((id) => !stored.has(id)).length,
    0,
  );
  const pause =
    "SELECT max(gap)::interval(0) FROM (SELECT at - lag(at) OVER (ORDER BY at) AS gap FROM writes)";
  context.measure("longest pause so far", await sqlOf(context, "wiki")(pause));
}

export async function startWriter(context: Context): Promise<void> {
  const table = `SET client_min_messages = warning;
    CREATE TABLE IF NOT EXISTS writes (id uuid DEFAULT uuidv4(), at timestamptz DEFAULT now());
    TRUNCATE writes`;
  context.check("table", await sqlOf(context, "wiki")(table), "");
  await inWiki(context)(`rm -f /tmp/stop; cat >/tmp/writer <<'END'\n${writer}\nEND`);
  // A subshell would keep the output of kubectl open.
  await inWiki(context)(
    "sh -c 'sh /tmp/writer; rm /tmp/writer' </dev/null >/tmp/acknowledged 2>/tmp/errors &",
  );
  await writesContinue(context);
}

export async function stopWriter(context: Context): Promise<void> {
  await inWiki(context)("touch /tmp/stop; while [ -e /tmp/writer ]; do sleep 0.2; done");
}
