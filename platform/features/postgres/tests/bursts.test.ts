import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { readyMadeEntries } from "../../../readyMade/entries";
import type { ReadyMade } from "../../../readyMade/entry";
import { appsIn } from "../../../apps/model/resolved";
import { valueAt } from "../../../../base/json";
import { factsOf } from "../../../apps/model/readyMadeSettings";
import { nodes } from "../../../../tests/support/readyMade";
import { settingsInput } from "../../../../tests/support/settings";
import { planIn, settingsWith } from "../../monitoring/tests/stack";
import { databasesOf } from "../databases";
import { postgresSchema } from "../schema";

const ready = (use: string, own: object = {}) => ({ use, hostname: `${use}.example.org`, ...own });
const stackWith = (apps: readonly object[], more: object = {}) => ({
  ...settingsInput(),
  nodes,
  apps,
  ...more,
});
const appOf = (use: string, own?: object) => appsIn(settingsWith(stackWith([ready(use, own)])))[0];
const fixesOf = (apps: readonly object[], maxConnections = 100) =>
  planIn(settingsWith(stackWith(apps, { postgres: { maxConnections } })), "postgres").warnings?.map(
    ({ fix }) => fix,
  );

it.each(Object.entries<ReadyMade>(readyMadeEntries).filter(([, { database }]) => database))(
  "keeps %s within the default limit beside another database",
  (use, entry) => {
    const { env = {} } = entry.settings(factsOf({ use, database: "postgres" }, {}));
    expect(entry.peakConnections?.(env)).toBeLessThanOrEqual(
      postgresSchema.parse({}).maxConnections / 2,
    );
  },
);

it.each([
  [[ready("nextcloud")], 58],
  [[ready("nextcloud"), ready("paperless")], 100],
  [[ready("nextcloud", { env: { PARALLEL_REQUESTS: 70 } }), ready("paperless")], 150],
  [[ready("paperless", { env: { GRANIAN_WORKERS: 3, PAPERLESS_WEBSERVER_WORKERS: 2 } })], 54],
  [[ready("litellm", { replicas: 3 })], 38],
])("warns of %j only below %i connections", (apps, least) => {
  expect(fixesOf(apps, least - 1)).toEqual([
    `in the stack file, set hybrid:postgres.maxConnections to at least ${least}`,
  ]);
  expect(fixesOf(apps, least)).toEqual([]);
});

it("warns of an own limit that is too low", () => {
  expect(fixesOf([ready("paperless", { database: { connections: 19 } })])).toEqual([
    "in the stack file, remove hybrid:apps[0].database.connections",
  ]);
});

it("counts both pools of Harbor", () => {
  const settings = settingsWith(stackWith([], { harbor: { hostname: "harbor.example.org" } }));
  const pool = valueAt(
    planIn(settings, "harbor").releases?.[0]?.values as never,
    "database",
    "maxOpenConns",
  );
  expect(databasesOf(settings)).toMatchObject([{ peakConnections: 2 * Number(pool) }]);
});

describe("Paperless-ngx", () => {
  const burst = `import asyncio, sys, types
Stub, opened, seen = types.SimpleNamespace, [], {}
settings = Stub(__name__="paperless.settings", MIDDLEWARE=["theirs"], _CHANNELS_REDIS_URL="private")
async def close(): opened.pop()
sys.modules.update({
    "asgiref.sync": Stub(sync_to_async=lambda function: function),
    "django.db": Stub(connections=Stub(close_all=close)),
    "paperless": Stub(settings=settings),
    "paperless.settings": settings,
})
exec(sys.stdin.read())
async def view(request):
    opened.append(request)
    seen[request.headers["User-Agent"]] = len(opened)
    await asyncio.sleep(0)
    raise ValueError
async def main():
    handle = take_turns(view)
    agents = [*map(str, range(80)), "kube-probe/1.36"]
    await asyncio.gather(*(handle(Stub(headers={"User-Agent": one})) for one in agents), return_exceptions=True)
    print(len(seen), max(seen.values()), list(seen).index(agents[-1]), len(opened), *MIDDLEWARE, _CHANNELS_REDIS_URL)
asyncio.run(main())`;

  it("keeps all settings, runs ten requests at once, also after errors, and a probe beside them", () => {
    const { env = {}, files = {} } = appOf("paperless") ?? {};
    const module = /^DJANGO_SETTINGS_MODULE=paperless\.(\w+)/.exec(
      String(files[String(env["GRANIAN_ENV_FILES"])]),
    )?.[1];
    const { stdout, stderr } = spawnSync("python3", ["-c", burst], {
      input: String(files[`/usr/src/paperless/src/paperless/${module}.py`]),
      env: { ...process.env, PARALLEL_REQUESTS: String(env["PARALLEL_REQUESTS"]) },
      encoding: "utf8",
    });
    expect(stderr + stdout).toBe("81 11 10 0 __main__.take_turns theirs private\n");
  });

  it("names no file that its own mounts leave out", () => {
    const mounts = ["/usr/src/paperless/data", "/usr/src/paperless/media"];
    expect(appOf("paperless", { mounts })?.env).not.toHaveProperty("GRANIAN_ENV_FILES");
  });
});

describe("Nextcloud", () => {
  it("limits Apache's workers, also with an own site", () => {
    const files = { "/etc/apache2/sites-enabled/own.conf": "# mine\n" };
    expect(appOf("nextcloud", { files })?.files).toMatchObject({
      "/etc/apache2/mods-available/mpm_prefork.conf":
        "MaxRequestWorkers ${PARALLEL_REQUESTS}\nKeepAlive Off\n",
    });
  });

  it.each(["available", "enabled"])("mounts only the owner's workers in mods-%s", (kind) => {
    const own = [`/etc/apache2/mods-${kind}/mpm_prefork.conf`, "# mine\n"] as const;
    const { files = {} } = appOf("nextcloud", { files: Object.fromEntries([own]) }) ?? {};
    expect(Object.entries(files).filter(([name]) => name.includes("mpm"))).toEqual([own]);
  });

  const serves = `echo '"installed":true,"maintenance":false,"needsDbUpgrade":false'`;
  const waits = "return 28";
  it.each([
    ["at its start", [waits], [1]],
    ["after a good answer", [serves, waits, waits], [0, 0, 0]],
    ["after an error", [serves, "return 22", waits], [0, 1, 1]],
    ["six minutes later", [serves, `touch -d '-6 min' "$TMPDIR"/*; ${waits}`], [0, 1]],
  ])("judges a probe that waits %s", (_, answers, codes) => {
    const script = appOf("nextcloud")?.healthCommand?.[2];
    const env = { ...process.env, TMPDIR: mkdtempSync(path.join(tmpdir(), "probe-")) };
    const got = answers.map(
      (one) => spawnSync("sh", ["-ec", `curl() { ${one}; }\n${script}`], { env }).status,
    );
    rmSync(env.TMPDIR, { recursive: true });
    expect(got).toEqual(codes);
  });
});
