import { type Cluster, findApp } from "../../cli/commands/app/deployedApp";
import { sinceOf, tailOf } from "../../cli/commands/app/logOptions";
import { type LogEntry, LogReader, type LogSelection } from "../../cli/commands/app/logReader";
import { forTerminal } from "../../cli/commands/app/logs";
import { restart } from "../../cli/commands/app/restart";
import { containerFor } from "../../cli/commands/app/shell";
import { Progress } from "../../cli/base/terminal/progress";
import { ApiError, type Call } from "../../components/kubernetes/connection";
import { type Json, type JsonObject, objectAt, textAt } from "../../config/json";
import { root } from "../../config/root";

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
  metadata: { name, uid: name, ...metadata },
  spec: { nodeName: "home-0", containers: Object.keys(containers).map((one) => ({ name: one })) },
  status: {
    conditions: [{ type: "Ready", status: "True" }],
    containerStatuses: Object.entries(containers).map(([one, status]) => ({
      name: one,
      ...status,
    })),
  },
});

/** @param objects by their path below the namespace. `logs` are by container, with `-previous` for the earlier run */
async function appWith(
  objects: Record<string, Json>,
  logs: Record<string, readonly string[]> = {},
) {
  const changes: Call[] = [];
  const logOf = (query: Call["query"] = {}): readonly string[] => {
    const lines = logs[`${query["container"]}${query["previous"] === "true" ? "-previous" : ""}`];
    if (lines === undefined) throw new ApiError(500, "", "dial tcp: i/o timeout");
    return lines.map((line) => line.replace(/^(\d) /, "2026-11-21T15:30:00.$1+01:00 "));
  };
  const cluster: Cluster = {
    ask: (call) => {
      const found = objects[call.path.replace(/.*\/namespaces\/wiki\//, "")];
      if (call.method !== "GET") changes.push(call);
      else if (found === undefined) return Promise.reject(new ApiError(404, "NotFound", ""));
      return Promise.resolve(found ?? null);
    },
    askText: ({ query }) => Promise.resolve().then(() => logOf(query).join("\n")),
    lines: async function* (_, query) {
      yield* await Promise.resolve(logOf(query));
    },
  };
  return { app: await findApp(cluster, "wiki", root), changes };
}

const server = { "deployments/wiki": { metadata: { name: "wiki" }, spec: { replicas: 1 } } };
const all: LogSelection = {
  container: undefined,
  since: undefined,
  tail: undefined,
  previous: false,
};
const textOf = ({ container, text }: LogEntry): string => `${container.name}: ${text}`;
const { signal } = new AbortController();
const silent = new Progress({ screen: { write: () => undefined } });

describe("logs", () => {
  const crash = "wiki: ended with exit code 137 (out of memory)";
  const pods = {
    items: [pod("a", { wiki: { ...running("2"), lastState: crashed("1") }, db: running("3") })],
  };
  const logs = { "wiki-previous": ["1 before"], db: ["2 query", "5 last"], wiki: ["4 after"] };

  it.each([
    [{}, ["wiki: before", crash, "db: query", "wiki: after", "db: last"]],
    [{ tail: 2 }, ["wiki: after", "db: last"]],
    [{ tail: 0 }, []],
    [{ since: new Date("2026-11-21T14:30:00.3Z") }, ["wiki: after", "db: last"]],
    [{ previous: true }, ["wiki: before", crash]],
    [{ container: "db" }, ["db: query", "db: last"]],
  ])("merges runs and containers by time, with %j", async (selection, expected) => {
    const { app } = await appWith({ ...server, pods }, logs);
    const reader = new LogReader(app, { ...all, ...selection });
    expect((await reader.history(await reader.containers())).map(textOf)).toEqual(expected);
  });

  it("reports a node without an answer and a wrong image, and omits Knative's container", async () => {
    const waiting = { state: { waiting: { reason: "ImagePullBackOff" } } };
    const items = [pod("a", { wiki: running("1"), db: waiting, "queue-proxy": running("2") })];
    const { app } = await appWith({ "services/wiki-server": {}, pods: { items } });
    const reader = new LogReader(app, all);
    expect((await reader.history(await reader.containers())).map(textOf)).toEqual([
      "wiki: no log from the node home-0: dial tcp: i/o timeout",
      "db: has not started: ImagePullBackOff",
    ]);
    expect(reader.isIncomplete).toBe(true);
  });

  it("follows into the next run, and repeats no line of a stream that was cut", async () => {
    const objects: Record<string, Json> = {
      ...server,
      pods: { items: [pod("a", { wiki: running("1") })] },
    };
    const growing: Record<string, readonly string[]> = { wiki: ["1 old"] };
    const reader = new LogReader((await appWith(objects, growing)).app, all);
    await reader.history(await reader.containers());
    growing["wiki"] = ["1 old", "2 new"];
    const printed: string[] = [];
    const end = new AbortController();
    const print = (entry: LogEntry): void => {
      printed.push(textOf(entry));
      objects["pods"] = {
        items: [pod("a", { wiki: { ...running("2"), lastState: crashed("1") } })],
      };
      Object.assign(growing, { "wiki-previous": ["1 old", "2 new", "3 dying"], wiki: ["4 again"] });
      if (entry.text === "again") end.abort();
    };
    await expect(reader.follow(print, end.signal, 1)).rejects.toThrow("aborted");
    expect(printed).toEqual(["wiki: new", "wiki: dying", crash, "wiki: again"]);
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

it("opens the shell of external pods in the one with the label, not in the login's proxy", async () => {
  const labels = { "app.kubernetes.io/name": "wiki" };
  const items = [
    pod("web-1", { web: running("1") }, { labels }),
    pod("web-0", { web: running("0") }, { labels, deletionTimestamp: "2026-11-21T12:00:00Z" }),
    pod("db-0", { db: running("2") }),
    pod("hybrid-proxy-a", { proxy: running("3") }),
  ];
  const { app } = await appWith({ "secrets/hybrid-env": {}, pods: { items } });
  const podFor = async (name?: string) =>
    textAt((await containerFor(app, name)).pod, "metadata", "name");
  expect([await podFor(), await podFor("db")]).toEqual(["web-1", "db-0"]);
});

describe("restart", () => {
  const targets = (changes: readonly Call[]) =>
    changes.map(({ method, path }) => `${method} ${path.replace(/.*\/wiki\//, "")}`);

  it("changes every workload of external pods that has some, and waits for all", async () => {
    const workload = (name: string, replicas: number) => ({
      metadata: { name },
      spec: { replicas },
    });
    let polls = 0;
    const objects: Record<string, Json> = {
      "secrets/hybrid-env": {},
      deployments: { items: [workload("web", 1), workload("off", 0)] },
      statefulsets: { items: [workload("db", 1)] },
      daemonsets: {},
      get pods(): Json {
        const metadata = objectAt(changes[0]?.body, "spec", "template", "metadata");
        return { items: [pod("web", {}, metadata), pod("db", {}, ++polls > 1 ? metadata : {})] };
      },
    };
    const { app, changes } = await appWith(objects);
    await restart(app, 1, silent, signal);
    expect([targets(changes), polls]).toEqual([
      ["PATCH deployments/web", "PATCH statefulsets/db"],
      2,
    ]);
  });

  it.each([
    [[], []],
    [[pod("a", {})], ["DELETE pods/a"]],
  ])("deletes the pods of a Knative Service, and wakes none", async (items, expected) => {
    const { app, changes } = await appWith({ "services/wiki-server": {}, pods: { items } });
    await restart(app, 1, silent, signal);
    expect(targets(changes)).toEqual(expected);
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
    const { app, changes } = await appWith(objects);
    await expect(restart(app, 1, silent, signal)).rejects.toThrow(message);
    expect(changes).toEqual([]);
  });
});
