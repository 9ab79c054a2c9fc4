import { readdirSync, writeFileSync } from "node:fs";
import { sinceOf, tailOf } from "../../cli/commands/app/logOptions";
import { forTerminal } from "../../cli/commands/app/logs";
import { ApiError } from "../../components/shared/kubernetes/connection";
import { type JsonObject, objectAt } from "../../base/json";
import { run } from "../../base/processes";
import {
  closeFakes,
  deployedProject,
  type FakeAnswer,
  FakeCluster,
  fakeProject,
} from "../support/fakeCluster";
import { type CommandInput, type FakeProgram, runHybrid } from "../support/runHybrid";

afterEach(closeFakes);

/* What the drill on the real node lacks: Knative, external pods, a lost node, and races. */

const running = (id: string) => ({ containerID: id, state: { running: {} } });
const crashed = (id: string) => ({
  terminated: { containerID: id, exitCode: 137, reason: "OOMKilled" },
});

const pod = (
  name: string,
  containers: Readonly<Record<string, JsonObject>>,
  metadata: JsonObject = {},
) => ({
  metadata: { name, uid: name, labels: { "app.kubernetes.io/name": "wiki" }, ...metadata },
  spec: { nodeName: "home-0", containers: Object.keys(containers).map((one) => ({ name: one })) },
  status: {
    conditions: [{ type: "Ready", status: "True" }],
    containerStatuses: Object.entries(containers).map(([one, status]) => ({
      name: one,
      ...status,
    })),
  },
});

const groups: Readonly<Record<string, string>> = {
  deployments: "apis/apps/v1",
  statefulsets: "apis/apps/v1",
  cronjobs: "apis/batch/v1",
  services: "apis/serving.knative.dev/v1",
};
const pathOf = (object: string): string =>
  `/${groups[object.replace(/\/.*/, "")] ?? "api/v1"}/namespaces/wiki/${object}`;

/** @param objects by their path below the namespace. `logs` are by container, with `-previous` for the earlier run */
async function appWith(
  objects: Record<string, JsonObject>,
  logs: Record<string, readonly string[]> = {},
) {
  const api = await FakeCluster.start();
  for (const [path, object] of Object.entries(objects)) api.set(pathOf(path), object);
  api.answer = ({ path, query }) => {
    if (!path.endsWith("/log")) return undefined;
    const lines = logs[`${query["container"]}${query["previous"] === "true" ? "-previous" : ""}`];
    if (lines === undefined) throw new ApiError(500, "", "dial tcp: i/o timeout");
    return lines
      .map((line) => line.replace(/^(\d) (.*)/, "2026-11-21T15:30:00.$1+01:00 $2\n"))
      .join("");
  };
  const directory = deployedProject(api);
  const hybrid = async (line: string | string[], more: Partial<CommandInput> = {}) => {
    const result = await runHybrid(line, { directory, onPause: api.onPause, ...more });
    return {
      ...result,
      lines: result.output
        .split("\n")
        .slice(0, -1)
        .map((one) => one.replace(/ +\|/, ":")),
    };
  };
  return { api, hybrid };
}

const server = { "deployments/wiki": { spec: { replicas: 1 } } };

describe("logs", () => {
  const crash = "container wiki: ended with exit code 137 (out of memory)";
  const restarted = { ...running("2"), lastState: crashed("1") };
  const logs = { "wiki-previous": ["1 before"], db: ["2 query", "5 last"], wiki: ["4 after"] };

  it.each([
    ["", ["wiki: before", crash, "db: query", "wiki: after", "db: last"]],
    [" --tail 2", ["wiki: after", "db: last"]],
    [" --tail 0", ["wiki: no lines"]],
    [" --since 2026-11-21T14:30:00.3Z", ["wiki: after", "db: last"]],
    [" --previous", ["wiki: before", crash]],
    [" --container db", ["query", "last"]],
  ])("merges runs and containers by time, with '%s'", async (options, expected) => {
    const { hybrid } = await appWith(
      { ...server, "pods/a": pod("a", { wiki: restarted, db: running("3") }) },
      logs,
    );
    expect((await hybrid(`app logs wiki${options}`)).lines).toEqual(expected);
  });

  it("reports a node without an answer and a wrong image, and omits Knative's container", async () => {
    const waiting = { state: { waiting: { reason: "ImagePullBackOff" } } };
    const only = pod("a", { wiki: running("1"), db: waiting, "queue-proxy": running("2") });
    const { hybrid } = await appWith({ "services/wiki-server": {}, "pods/a": only });
    expect(await hybrid("app logs wiki")).toMatchObject({
      code: 1,
      lines: [
        "container wiki: no log from the node home-0: dial tcp: i/o timeout",
        "container db: has not started: ImagePullBackOff",
      ],
    });
  });

  /** Follows a log that has one line. @param change runs when the first stream opens, and can answer it */
  async function followed(
    change: (api: FakeCluster, logs: Record<string, readonly string[]>) => FakeAnswer,
  ) {
    const growing = { wiki: ["1 old"] };
    const { api, hybrid } = await appWith(
      { ...server, "pods/a": pod("a", { wiki: running("1") }) },
      growing,
    );
    const { answer } = api;
    const end = new AbortController();
    let streams = 0;
    api.answer = (request) => {
      if (request.query["follow"] !== "true") return answer(request);
      streams += 1;
      // A stream opens only after the end of the one before it.
      if (streams === 3) end.abort();
      return (streams === 1 ? change(api, growing) : undefined) ?? answer(request);
    };
    return hybrid("app logs wiki --follow", { interruption: end.signal });
  }

  it("follows into the next run, and repeats no line", async () => {
    const { lines } = await followed((api, growing) => {
      api.set(pathOf("pods/a"), pod("a", { wiki: restarted }));
      Object.assign(growing, { "wiki-previous": ["1 old", "2 dying"], wiki: ["4 again"] });
      return "";
    });
    expect(lines.slice(0, 4)).toEqual(["old", "dying", crash, "again"]);
  });

  it.each([60, 330])("follows on after the connection was cut for %d s", async (seconds) => {
    const { stdout, stderr } = await followed((api, growing) => {
      growing["wiki"] = ["1 old", "2 meanwhile"];
      api.cut(seconds);
      return undefined;
    });
    expect([stdout, stderr]).toEqual(["old\nmeanwhile\n", expect.stringContaining("waiting for")]);
  });

  it("opens a stream again that has died without an error", async () => {
    const { stdout } = await followed((_, growing) => {
      growing["wiki"] = ["1 old", "2 meanwhile"];
      return { [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => undefined) }) };
    });
    expect(stdout).toBe("old\nmeanwhile\n");
  });

  it("stops following when the stream is refused", async () => {
    const { code, stderr } = await followed(() => {
      throw new ApiError(403, "Forbidden", "forbidden");
    });
    expect([code, stderr]).toEqual([1, expect.stringMatching(/403|forbidden/)]);
  });

  it("keeps colours and tabs for a terminal, and no other control sequence", () => {
    expect(forTerminal("\x1b[31ma\tb\x1b[2J\x1b]52;c;eA==\x07\r\x9bc\x1b")).toBe(
      "\x1b[31ma\tbc\x1b[0m",
    );
  });

  it.each([
    ["1h30m", "2026-11-21T10:30:00.000Z"],
    ["2d", "2026-11-19T12:00:00.000Z"],
    ["2026-11-21T11:00+01:00", "2026-11-21T10:00:00.000Z"],
    ["2026-11-20", new Date(2026, 10, 20).toISOString()],
    ["1700000000", "2023-11-14T22:13:20.000Z"],
  ])("reads --since %s", (text, expected) => {
    expect(sinceOf(text, Date.parse("2026-11-21T12:00Z"))?.toISOString()).toBe(expected);
  });

  it.each(["10", "yesterday", "2026-02-30", "2026-11-21T25:00", "5ms"])(
    "refuses --since %s",
    (text) => {
      expect(() => sinceOf(text)).toThrow("--since: expected a duration or a time");
    },
  );

  it("takes a number or 'all' for --tail", () => {
    expect(["0", "all", undefined].map((text) => tailOf(text))).toEqual([0, undefined, undefined]);
    expect(() => tailOf("1e3")).toThrow("--tail: expected a number");
  });
});

describe("shell", () => {
  it("opens in the external pod with the label, not in the login's proxy", async () => {
    const { hybrid } = await appWith({
      "secrets/hybrid-env": {},
      "pods/web-1": pod("web-1", { web: running("1") }),
      "pods/web-0": pod(
        "web-0",
        { web: running("0") },
        { deletionTimestamp: "2026-11-21T12:00:00Z" },
      ),
      "pods/db-0": pod("db-0", { db: running("2") }, { labels: {} }),
      "pods/hybrid-proxy-a": pod("hybrid-proxy-a", { proxy: running("3") }, { labels: {} }),
    });
    const podFor = async (options: string) =>
      (
        await hybrid(`app shell wiki${options} -- ls`, { programs: { kubectl: () => ({}) } })
      ).calls[0]?.split(" ")[3];
    expect([await podFor(""), await podFor(" -c db")]).toEqual(["web-1", "db-0"]);
  });

  it("repeats its search for bash after a broken connection, and never the owner's command", async () => {
    const { hybrid } = await appWith({ ...server, "pods/a": pod("a", { wiki: running("1") }) });
    const broken = { code: 1, stderr: "error: lost connection to pod" };
    const answers = [broken, {}, broken];
    const { code, calls } = await hybrid("app shell wiki", {
      programs: { kubectl: () => answers.shift() ?? {} },
    });
    expect([code, ...calls.map((call) => call.replace(/.* -- /, ""))]).toEqual([
      1,
      "sh -c command -v bash",
      "sh -c command -v bash",
      "bash",
    ]);
  });
});

describe("shell --database", () => {
  const password = "Xk3pQ9vL2m";

  /** A stopped application. Its primary is this machine, where `psql` prints its login and its input. */
  async function withDatabase() {
    const { api, hybrid } = await appWith({ "deployments/wiki": { spec: { replicas: 0 } } });
    const objects = "/apis/postgresql.cnpg.io/v1/namespaces/databases";
    api.set(`${objects}/databases/wiki`, {
      spec: { name: "app_wiki", cluster: { name: "wiki-db" } },
    });
    api.set(`${objects}/databaseroles/wiki`, { spec: { passwordSecret: { name: "own" } } });
    api.set("/api/v1/namespaces/databases/secrets/own", { data: { password: btoa(password) } });
    return hybrid;
  }

  it("logs in as the role of a stopped application, and leaves its password nowhere", async () => {
    const hybrid = await withDatabase();
    const directory = fakeProject({});
    const psql =
      '#!/bin/sh\nprintf "%s|" "$PGHOST" "$PGUSER" "$PGDATABASE" "$PGPASSWORD" "$@"; cat; exit 3';
    writeFileSync(`${directory}/psql`, psql, { mode: 0o755 });
    const env = { PATH: `${directory}:${process.env["PATH"]}`, PGHOST: "/controller/run" };
    let login = "";
    const kubectl: FakeProgram = async (args, { input = "typed" }) => {
      const [program = "", ...words] = args
        .slice(args.indexOf("--") + 1)
        .map((word) => word.replace("/dev/shm", directory));
      const { code, stdout } = await run(program, words, { input, env });
      login = stdout;
      return { code };
    };
    const { code, calls, output } = await hybrid(
      ["app", "shell", "wiki", "--database", "--", "-c", "TABLE $a"],
      { programs: { kubectl } },
    );
    expect([code, login]).toEqual([
      3,
      `127.0.0.1|app_wiki|app_wiki|${password}|-X|-c|TABLE $a|typed`,
    ]);
    expect(calls[1]).toContain("exec --quiet -i -n databases service/wiki-db-rw");
    expect(calls.join(" ") + output).not.toContain(password);
    expect(readdirSync(directory).filter((name) => name.startsWith("hybrid-"))).toEqual([]);
  });

  it("gives only psql a terminal", async () => {
    const hybrid = await withDatabase();
    const { calls } = await hybrid("app shell wiki --database", {
      answers: [],
      programs: { kubectl: () => ({}) },
    });
    expect(calls.map((call) => call.includes(" -t "))).toEqual([false, true]);
  });

  it("starts no psql while the primary does not answer", async () => {
    const hybrid = await withDatabase();
    const { code, calls, stderr } = await hybrid("app shell wiki --database", {
      programs: { kubectl: () => ({ code: 1, stderr: "timed out" }) },
    });
    expect([code, calls.length]).toEqual([1, 1]);
    expect(stderr).toMatch(/does not answer.*timed out.*hybrid status/s);
  });

  it.each([
    ["", 1, /--database: expected an application with a database, got "wiki".*database: postgres/s],
    [" -c db", 2, /--container: expected none beside --database, got "db".*Fix: remove/s],
  ])("refuses an application without a database, with '%s'", async (options, code, message) => {
    const { hybrid } = await appWith(server);
    expect(
      await hybrid(`app shell wiki --database${options}`, { programs: { kubectl: () => ({}) } }),
    ).toMatchObject({
      code,
      calls: [],
      stderr: expect.stringMatching(message) as string,
    });
  });
});

describe("restart", () => {
  it("changes every workload of external pods that has some, and waits for all", async () => {
    const { api, hybrid } = await appWith({
      "secrets/hybrid-env": {},
      "deployments/web": { spec: { replicas: 1 } },
      "deployments/off": { spec: { replicas: 0 } },
      "statefulsets/db": { spec: { replicas: 1 } },
    });
    const names = ["web", "db"];
    const onPause = (): void => {
      const metadata = objectAt(
        api.objects.get(pathOf("deployments/web")),
        "spec",
        "template",
        "metadata",
      );
      const name = names.shift() ?? "";
      api.set(pathOf(`pods/${name}`), pod(name, {}, metadata));
    };
    const { code } = await hybrid("app restart wiki", { onPause });
    expect([code, api.changes, names]).toEqual([
      0,
      ["PATCH deployments/web", "PATCH statefulsets/db"],
      [],
    ]);
  });

  it("ends if every look at the new pods fails", async () => {
    const { api, hybrid } = await appWith(server);
    api.answer = ({ path }) => {
      const isRestarted = api.changes.length > 0;
      if (isRestarted && path.endsWith("/pods")) throw new ApiError(503, "", "etcd has no leader");
      return undefined;
    };
    const end = new AbortController();
    const onPause = (seconds: number): void => {
      if (seconds > 3_600) end.abort();
    };
    const given = { onPause, pauseSeconds: 200, interruption: end.signal };
    expect((await hybrid("app restart wiki", given)).stderr).toMatch(
      /waited 300 s for the list of the pods of wiki: .*etcd has no leader/,
    );
  });

  it.each([
    [{}, []],
    [{ "pods/a": pod("a", {}) }, ["DELETE pods/a"]],
  ])("deletes the pods of a Knative Service, and wakes none", async (pods, expected) => {
    const { api, hybrid } = await appWith({ "services/wiki-server": {}, ...pods });
    expect([(await hybrid("app restart wiki")).code, api.changes]).toEqual([0, expected]);
  });

  it.each([
    [{ "cronjobs/wiki": { spec: { schedule: "0 3 * * *" } } }, "is a job"],
    [
      {
        "deployments/wiki": { spec: { replicas: 0 } },
        "cronjobs/backup": { spec: { suspend: true } },
      },
      "Fix: hybrid app restore wiki",
    ],
  ])("changes nothing of %j", async (objects, message) => {
    const { api, hybrid } = await appWith(objects);
    expect((await hybrid("app restart wiki")).stderr).toContain(message);
    expect(api.changes).toEqual([]);
  });
});
