import { existsSync, mkdirSync, rmSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { restoreScript } from "../../../platform/apps/components/backupScripts";
import { saveScript } from "../../../platform/backups/components/snapshotScripts";
import { rejectUnfinishedRestore } from "../../../platform/apps/components/deploymentHooks";
import type { Call, Connection } from "../../../components/shared/kubernetes/connection";
import { restoringAnnotation, stoppedAnnotation } from "../../../platform/apps/model/stopped";
import { objectAt, objectsAt, textAt } from "../../../base/json";
import { storeSpec } from "../../../platform/features/postgres/backups";
import { closeFakes } from "../../support/fakeCluster";
import type { FakeProgram } from "../../support/runHybrid";
import { backupCronJob, deployment, project, sections } from "../appProject";
import { bucket, scriptOf, wiki } from "../backups/cluster";

/* What `hybrid app copy` refuses, saves and leaves behind. Each test follows the commands that are printed. */

afterEach(() => {
  closeFakes();
  jest.restoreAllMocks();
});

type Project = Awaited<ReturnType<typeof project>>;

const copy = "app copy wiki old --replace";
const undo = "app restore wiki --at b2 --replace --volume data";
const lost = 'echo "error: lost connection to pod" >&2; exit 1';

const copyPods = ({ api }: Project): readonly string[] =>
  [...api.objects.keys()].filter((one) => one.includes("/pods/hybrid-copy"));

const annotations = ({ api }: Project): readonly string[] =>
  Object.keys(objectAt(api.objects.get(deployment), "metadata", "annotations"));

function expectNoTrace(own: Project): void {
  expect([own.runs(), copyPods(own), annotations(own)]).toEqual([true, [], []]);
}

/** Records the Jobs that save or write, with the files and the state of the application at that moment. */
function recordJobs({ cluster, files, runs }: Project): readonly string[] {
  const jobs: string[] = [];
  const listed = [{ id: "b2", time: "2026-01-01T03:00:00Z", hostname: "before-restore" }];
  cluster.run = (pod) => {
    const step = { [saveScript]: "save", [restoreScript]: "restore" }[scriptOf(pod)];
    if (step) jobs.push(`${step} ${files().join()}${runs() ? " while it runs" : ""}`);
    return `${JSON.stringify(listed)}\nsnapshot b2 saved`;
  };
  return jobs;
}

/** A copy whose command can do nothing more after a change of its mark. */
async function killed(at: "transfer" | "move", stated?: object, line = copy): Promise<Project> {
  const own = await project(undefined, stated);
  const { api, cluster } = own;
  const { afterChange } = cluster;
  cluster.afterChange = (request, objectPath) => {
    afterChange(request, objectPath);
    if (JSON.stringify(request.body).includes(at === "move" ? "incomplete" : "beat"))
      api.cut(Infinity);
  };
  const { code, stdout } = await own.hybrid(line, { pauseSeconds: 200 });
  expect([code, /stays stopped.*--stack/.test(stdout)]).toEqual([1, line.includes("--stack")]);
  cluster.afterChange = afterChange;
  api.cut(-Infinity);
  own.write("volume/.hybrid-copy/half", "");
  expect([own.runs(), copyPods(own).length]).toEqual([false, 1]);
  return own;
}

/** What `status`, `app backup`, `backup` and a deployment say of the application. */
async function reports(own: Project): Promise<readonly string[]> {
  const ask = ({ path: one }: Call) => Promise.resolve(own.api.objects.get(one) ?? null);
  const texts = [
    await rejectUnfinishedRestore({ ask } as unknown as Connection, "wiki").then(String, String),
  ];
  const changes = own.api.changes.length;
  for (const line of ["status", "app backup wiki", "backup wiki"])
    texts.push((await own.hybrid(line)).output.replaceAll(/\s+/g, " "));
  expect(own.api.changes.slice(changes)).toEqual([]);
  return texts;
}

describe("a source without files", () => {
  it.each([
    ["on this machine", "disk", false],
    ["on another host", "me@old:disk", true],
  ])("is refused %s", async (_, source, isStopped) => {
    const own = await project();
    own.write("disk/lost+found/1", "");
    mkdirSync(path.join(own.cluster.directory, "disk/photos"));
    own.write(".tools/bin/ssh", '#!/bin/sh\nexec sh -c "$3"');
    const { code, stderr } = await own.hybrid(`app copy wiki ${source} --replace`);
    expect(stderr).toContain("expected a directory with files");
    expect([code, own.files(), own.api.changes.length > 0]).toEqual([2, ["own"], isStopped]);
    expectNoTrace(own);
  });
});

describe("the files that a copy replaces", () => {
  it("are saved while the application is stopped, and the printed command restores them", async () => {
    const own = await project();
    const jobs = recordJobs(own);
    const { stdout } = await own.hybrid(`${copy} --stack main`);
    expect(stdout).toContain(`To undo the copy: hybrid ${undo} --stack main\n`);
    expect((await own.hybrid(`${undo} --stack main`)).code).toBe(0);
    expect(jobs).toEqual(["save own", "save a,b", "restore a,b"]);
  });

  it("stay if they cannot be saved, unless the owner skips that", async () => {
    const own = await project();
    own.cluster.run = () => new Error("the bucket is full");
    const { code, stderr } = await own.hybrid(copy);
    expect([code, stderr, own.files()]).toEqual([
      1,
      expect.stringContaining("add --skip-backup"),
      ["own"],
    ]);
    expectNoTrace(own);
    expect([(await own.hybrid(`${copy} --skip-backup`)).code, own.files()]).toEqual([
      0,
      ["a", "b"],
    ]);
  });

  it.each([
    ["without backups", { apps: [wiki] }],
    [
      "in skipBackup",
      { ...sections, apps: [{ ...wiki, volumes: { "/data": 1, "/b": 1 }, skipBackup: ["/data"] }] },
    ],
  ])("get no undo %s", async (_, stated) => {
    const own = await project(undefined, stated);
    const jobs = recordJobs(own);
    const { code, stdout } = await own.hybrid(`${copy} --volume /data`);
    expect([code, jobs, stdout.includes("undo")]).toEqual([0, [], false]);
  });
});

describe("a copy that is killed during the transfer", () => {
  it("is named by every command, and 'app restart' ends it", async () => {
    const own = await killed("transfer");
    for (const text of await reports(own))
      expect(text).toMatch(/its copy is running or was interrupted.*hybrid app restart wiki/);
    const kubectl: FakeProgram = (args) => {
      if (args.at(-1)?.includes("rm -rf .hybrid-copy"))
        rmSync(path.join(own.cluster.directory, "volume/.hybrid-copy"), { recursive: true });
      return {};
    };
    const { code, stdout } = await own.hybrid("app restart wiki", { programs: { kubectl } });
    expect([code, own.files()]).toEqual([0, ["own"]]);
    expect(stdout).toMatch(/its copy is ended[^]*wiki is restarted/);
    expectNoTrace(own);
  });

  it.each([copy, undo])("is ended by '%s'", async (line) => {
    const own = await killed("transfer");
    recordJobs(own);
    const { code, stdout } = await own.hybrid(line);
    expect([code, stdout]).toEqual([0, expect.stringContaining("To undo the")]);
    expectNoTrace(own);
  });

  it("is ended for an entry with 'stopped: true', which stays stopped", async () => {
    const own = await killed("transfer", { apps: [{ ...wiki, stopped: true }] });
    own.api.set(deployment, { metadata: { annotations: { [stoppedAnnotation]: "true" } } });
    expect((await own.hybrid("status")).stdout).toContain("hybrid app restart wiki");
    expect((await own.hybrid("app restart wiki")).code).toBe(0);
    expect([own.runs(), copyPods(own), annotations(own)]).toEqual([false, [], [stoppedAnnotation]]);
  });

  it("leaves a pod that ends with its application", async () => {
    const own = await killed("transfer");
    const [pod = ""] = copyPods(own);
    expect(objectsAt(own.api.objects.get(pod), "metadata", "ownerReferences")).toMatchObject([
      { kind: "Deployment", uid: textAt(own.api.objects.get(deployment), "metadata", "uid") },
    ]);
  });
});

describe("a copy that is killed while it moves the files", () => {
  const again = "app copy wiki <source> --volume data --replace";
  const fix = `hybrid ${again}, or undo it: hybrid ${undo}`;

  it("is named by every command, and none starts the application over its files", async () => {
    const own = await killed("move");
    for (const text of await reports(own)) expect(text).toContain(fix);
    recordJobs(own);
    for (const line of [
      "app restart wiki",
      "app restore wiki --at b2",
      `${copy} --volume /data/in`,
    ]) {
      const { code, stderr } = await own.hybrid(line);
      expect([code, stderr, own.runs()]).toEqual([1, expect.stringContaining(fix), false]);
    }
  });

  it("is completed by the printed copy, whose undo stays that of the first", async () => {
    const own = await killed("move");
    const jobs = recordJobs(own);
    const { stdout } = await own.hybrid(again.replace("<source>", "old"));
    expect([own.files(), jobs, stdout]).toEqual([["a", "b"], [], expect.stringContaining(undo)]);
    expectNoTrace(own);
  });

  it("is undone by the printed restore", async () => {
    const own = await killed("move");
    recordJobs(own);
    const { code, stdout } = await own.hybrid(undo);
    expect([code, stdout]).toEqual([
      0,
      expect.stringContaining("An earlier copy has not finished"),
    ]);
    expectNoTrace(own);
  });

  it("becomes an unfinished restore if that fails", async () => {
    const own = await killed("move");
    recordJobs(own);
    const { run } = own.cluster;
    own.cluster.run = (pod) => (scriptOf(pod) === restoreScript ? new Error("full") : run(pod));
    expect((await own.hybrid(undo)).code).toBe(1);
    for (const text of [...(await reports(own)), (await own.hybrid(copy)).stderr])
      expect(text).toMatch(/its restore is running or was interrupted.*hybrid app restore wiki/);
  });
});

it.each([
  ["transfer", "hybrid app restart wiki --stack main"],
  ["move", `--replace --stack main, or undo it: hybrid ${undo} --stack main`],
] as const)("the way out of a killed %s keeps --stack", async (at, fix) => {
  const own = await killed(at, undefined, `${copy} --stack main`);
  for (const text of await reports(own)) expect(text).toContain(fix);
});

it.each([copy, undo])("'%s' completes what a killed copy of 0.4.0 has left", async (line) => {
  const own = await project();
  const metadata = { annotations: { [restoringAnnotation]: "1" } };
  own.api.set(deployment, { metadata, spec: { replicas: 0 } });
  own.api.set(backupCronJob, { metadata, spec: { suspend: true } });
  own.api.set("/api/v1/namespaces/wiki/pods/hybrid-copy", {
    spec: { nodeName: "a", volumes: [{ persistentVolumeClaim: { claimName: "data" } }] },
  });
  for (const text of [...(await reports(own)), (await own.hybrid("app restart wiki")).stderr])
    expect(text).toContain("repeat 'hybrid app copy wiki' with --replace");
  recordJobs(own);
  const onPause = (seconds: number): void => {
    if (seconds > 60) own.cluster.interruption.abort();
  };
  expect((await own.hybrid(line, { onPause })).code).toBe(0);
  expectNoTrace(own);
});

describe("during a copy", () => {
  /** Runs `meanwhile` while the transfer of the first copy waits. @param then what that transfer does next */
  async function during(own: Project, meanwhile: () => Promise<void>, then = "") {
    own.write("break-1", `: >waiting; until [ -e go ]; do sleep 0.02; done; ${then}`);
    const first = own.hybrid(copy);
    while (!existsSync(path.join(own.cluster.directory, "waiting"))) await sleep(20);
    await meanwhile().finally(() => {
      own.write("go", "");
    });
    return first;
  }

  it.each(["app copy wiki other --replace", undo])("'%s' is refused", async (line) => {
    const own = await project();
    own.write("other/x", "");
    recordJobs(own);
    const timers = jest.spyOn(globalThis, "setInterval");
    const first = await during(own, async () => {
      const [beat] = timers.mock.calls.find(([, delay]) => delay === 10_000) ?? [];
      let beaten: Promise<unknown> | undefined;
      // The first command beats during the pause of the second, whose next request waits for that.
      const onPause = (): void => {
        own.cluster.answer = async () => {
          own.cluster.answer = () => undefined;
          const count = own.api.changes.length;
          beat?.();
          while (own.api.changes.length === count) await (beaten = sleep(5));
          return undefined;
        };
      };
      const { code, stderr } = await own.hybrid(line, { onPause });
      expect([code, stderr, beaten]).toEqual([
        1,
        expect.stringContaining("a copy into it is running"),
        expect.anything(),
      ]);
    });
    expect([first.code, own.files()]).toEqual([0, ["a", "b"]]);
    expectNoTrace(own);
  });

  it.each([
    ["app copy wiki other --replace", "", ["x"]],
    ["app copy wiki other --replace", lost, ["x"]],
    ["app restart wiki", "", ["own"]],
  ])("'%s' ends one that sleeps, which then moves nothing (%#)", async (line, then, files) => {
    const own = await project();
    own.write("other/x", "");
    const second = async (): Promise<void> => {
      expect((await own.hybrid(line)).code).toBe(0);
    };
    const { code, stderr } = await during(own, second, then);
    expect([code, stderr]).toEqual([1, expect.stringContaining("has ended this copy")]);
    expect(own.files().filter((name) => name !== ".hybrid-copy")).toEqual(files);
    expectNoTrace(own);
  });
});

describe("the copy of a dump", () => {
  const moment = "2026-01-02T03:04:05.678Z";
  const back = `hybrid app restore wiki --at ${moment} --replace --only database`;

  async function load(option: string, { tables = "", isArchived = true } = {}) {
    const postgres = { backup: bucket };
    const own = await project(undefined, { postgres, apps: [{ ...wiki, database: "postgres" }] });
    const set = (api: string, name: string, object: object): void => {
      own.api.set(
        `/apis/${api}/v1/namespaces/databases/${name}`,
        JSON.parse(JSON.stringify(object)) as never,
      );
    };
    set("postgresql.cnpg.io", "databases/wiki", {
      spec: { name: "app_wiki", cluster: { name: "postgres" } },
    });
    set("postgresql.cnpg.io", "clusters/postgres", {});
    set("barmancloud.cnpg.io", "objectstores/backups", {
      spec: storeSpec({ ...bucket, prefix: "postgres" } as never),
      status: { serverRecoveryWindow: { "postgres-pg18": { lastSuccessfulBackupTime: moment } } },
    });
    own.write(
      "dump",
      "-- PostgreSQL database dump\nCREATE TABLE t ();\n-- PostgreSQL database dump complete\n",
    );
    own.write(".tools/bin/psql", `#!/bin/sh\nsed -n "s/^SELECT '\\(.*\\)';/\\1/p"`);
    const kubectl: FakeProgram = (_, { input = "" }) => {
      if (input.includes("pg_class")) return { stdout: tables };
      if (input.includes("statusdir")) return { stdout: isArchived ? "0" : "1" };
      return { stdout: String(Date.parse(moment)) };
    };
    const programs = { sh: "real", kubectl } as const;
    return own.hybrid(`app copy wiki dump --database${option}`, { programs, pauseSeconds: 100 });
  }

  it("archives the present moment first, and prints the restore of it", async () => {
    expect((await load("")).stdout).toContain(`To undo the copy: ${back}\nloading`);
  });

  it("saves the tables that it advises to delete", async () => {
    expect((await load("", { tables: "pages" })).output).toMatch(
      new RegExp(`To return to them: ${back}\n.*DROP OWNED BY`),
    );
  });

  it.each([
    ["", 1, "add --skip-backup"],
    [" --skip-backup", 0, "loaded the dump"],
  ])("with '%s' ends with %d if the archive fails", async (option, code, text) => {
    expect(await load(option, { isArchived: false })).toMatchObject({
      code,
      output: expect.stringContaining(text) as string,
    });
  });
});
