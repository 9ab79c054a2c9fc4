import { rmSync } from "node:fs";
import path from "node:path";
import * as scripts from "../../platform/apps/components/backupScripts";
import { ApiError } from "../../components/shared/kubernetes/connection";
import { type JsonObject, numberAt, objectAt } from "../../base/json";
import { closeFakes, FakeCluster, fakeStackFile } from "../support/fakeCluster";
import { backupCronJob, deployment, project, sections } from "./appProject";
import { type BackupCluster, scriptOf, wiki } from "./backups/cluster";

/* The commands of applications in the wrong cluster, and with a connection that fails. */

afterEach(closeFakes);

const { restoreScript } = scripts;

const [restore, copy] = [
  "app restore wiki --only volumes --replace",
  "app copy wiki old --replace",
];
const writing = [
  "app restart wiki",
  "app shell wiki -- true",
  "app backup wiki",
  restore,
  copy,
  "backup wiki",
];
const all = [...writing, "app logs wiki", "app password git", "app backups wiki", "backups wiki"];

describe("with two clusters whose nodes have the same name", () => {
  async function twoStacks() {
    const larger = await project({ stack: "larger" });
    const main = await FakeCluster.start();
    larger.write("Pulumi.larger.yaml", fakeStackFile(sections));
    larger.write("keys/larger.kubeconfig", larger.api.kubeconfig);
    larger.write("keys/main.kubeconfig", main.kubeconfig);
    return { ...larger, main };
  }
  const named = (line: string, stack: string): string =>
    line.replace(/ (wiki|git)/, `$& --stack ${stack}`);

  it("each command refuses the cluster of the other stack, by its authority and by its mark", async () => {
    const { api, hybrid, cluster } = await twoStacks();
    const message = "expected the cluster of the stack main, got that of the stack larger";
    const refuses = async (line: string, env = {}): Promise<void> => {
      const { code, stderr, calls } = await hybrid(line, { env });
      expect([line, code, stderr, calls, api.changes]).toEqual([
        line,
        2,
        expect.stringContaining(message),
        [],
        [],
      ]);
    };
    for (const line of all) await refuses(line, { PULUMI_STACK: "main", KUBECONFIG: "kubeconfig" });
    rmSync(path.join(cluster.directory, "keys"), { recursive: true });
    for (const line of writing) await refuses(named(line, "main"));
  });

  it("each command that writes names the cluster of --stack, and uses no other", async () => {
    const { hybrid, main, write } = await twoStacks();
    write("kubeconfig", main.kubeconfig);
    const message = "using the cluster of the stack larger";
    for (const line of writing) {
      const { code, stderr } = await hybrid(named(line, "larger"), {
        env: { PULUMI_STACK: "main" },
      });
      expect([line, code, stderr, main.requests]).toEqual([
        line,
        0,
        expect.stringContaining(message),
        [],
      ]);
    }
  });

  it.each([
    ["app logs wiki", 0],
    ["app backups wiki", 0],
    [restore, 2],
  ])("'%s' ends with %d if no stack is selected", async (line, code) => {
    expect((await (await twoStacks()).hybrid(line)).code).toBe(code);
  });
});

it.each(all.filter((line) => /^app (?!password)/.test(line)))(
  "'%s' needs only a kubeconfig",
  async (line) => {
    const { hybrid, cluster } = await project({ stack: null });
    for (const name of ["keys", "Pulumi.main.yaml"])
      rmSync(path.join(cluster.directory, name), { recursive: true });
    expect(await hybrid(line)).toMatchObject({ code: 0 });
  },
);

it("'app restore --stack' restores the volumes for a role that may not look for PostgreSQL", async () => {
  const { hybrid, cluster, write } = await project();
  const gitea = { use: "gitea", hostname: "git.example.org" };
  write("Pulumi.main.yaml", fakeStackFile({ ...sections, apps: [wiki, gitea] }));
  cluster.answer = ({ path: own }) => {
    if (own.includes("cnpg.io")) throw new ApiError(403, "Forbidden", "it is forbidden");
    return undefined;
  };
  expect(await hybrid("app restore wiki --replace --stack main")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("may be left out: it is forbidden") as string,
  });
});

it("'app restore --all' takes --stack, as the way back of 'hybrid up' writes it", async () => {
  const { hybrid } = await project();
  expect(await hybrid("app restore wiki --stack main --replace --all")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("using the cluster of the stack main") as string,
  });
});

it("'app copy' finds its source from the folder in which it is typed", async () => {
  const { hybrid, cluster, files, write } = await project();
  write(".tools/bin/ssh", "#!/bin/sh\necho no ssh here >&2; exit 1");
  const directory = path.join(cluster.directory, "old");
  const { code } = await hybrid("app copy wiki . --replace", { directory });
  expect([code, files()]).toEqual([0, ["a", "b"]]);
  expect((await hybrid("app copy wiki me@old:/srv --replace", { directory })).stderr).toContain(
    "no ssh here",
  );
});

describe.each(all)("'%s'", (line) => {
  it("ends well with the first of three control planes down, and alike if its requests are cut off for a minute", async () => {
    const ofRun = async ({ api, hybrid, runs, files }: Awaited<ReturnType<typeof project>>) => {
      const { code, output, calls } = await hybrid(line, { pauseSeconds: 30 });
      expect([code, output]).toEqual([0, expect.any(String)]);
      const created = api.changes
        .filter((one) => !one.startsWith("PATCH"))
        .map((one) => one.replace(/-\w{8}$/, ""));
      return { calls: calls.join(), output, result: { created, runs: runs(), files: files() } };
    };
    const three = await project({ controlPlanes: ["a", "b", "c"] });
    three.api.down.add(0);
    const usual = await ofRun(three);
    expect(usual.calls).not.toContain(`${three.api.controlPlanes[0]?.address}:`);

    // Each write, and each first look at a Job or a pod, is carried out and loses its response.
    const own = await project();
    const { answer } = own.cluster;
    const seen = new Set<string>();
    own.cluster.answer = (request) => {
      const key = JSON.stringify([request.method, request.path, request.body]);
      const isChosen = request.method !== "GET" || /\/(jobs|pods|deployments\/)/.test(request.path);
      if (isChosen && !seen.has(key)) own.api.cut(60);
      seen.add(key);
      return answer(request);
    };
    const cut = await ofRun(own);
    expect(cut.output).toContain("waiting for the Kubernetes API");
    expect(cut.result).toEqual({ ...usual.result, runs: true });
  });

  it("ends at once after a 403", async () => {
    const { cluster, hybrid } = await project();
    cluster.answer = ({ path: own }) => {
      if (/\/(wiki|git)\//.test(own) || own.endsWith("/cronjobs"))
        throw new ApiError(403, "Forbidden", "it is forbidden");
      return undefined;
    };
    const onPause = jest.fn();
    const { output } = await hybrid(line, { onPause });
    expect(output).toContain("it is forbidden");
    expect(onPause).not.toHaveBeenCalled();
  });
});

describe("the Job that writes the volumes", () => {
  /** @param meanwhile runs at the first look at that Job, which does not end */
  async function restored(meanwhile: (cluster: BackupCluster) => void) {
    const own = await project();
    const { cluster } = own;
    const { run } = cluster;
    let isWriting = false;
    cluster.run = (pod) => {
      isWriting = scriptOf(pod) === restoreScript;
      return isWriting ? undefined : run(pod);
    };
    cluster.answer = ({ method }) => {
      if (isWriting && method === "GET") meanwhile(cluster);
      return undefined;
    };
    return { ...own, ...(await own.hybrid(restore, { pauseSeconds: 100 })) };
  }
  const failWith = (status: number) => (): never => {
    throw new ApiError(status, "", "no");
  };

  it.each<[string, (cluster: BackupCluster) => void]>([
    [
      "the connection does not return",
      ({ api }) => {
        api.cut(Infinity);
      },
    ],
    ["the API servers keep failing", failWith(503)],
    ["the credentials are rejected", failWith(401)],
  ])("goes on if %s", async (_, meanwhile) => {
    const { code, output, jobs, runs } = await restored(meanwhile);
    expect([code, jobs().length, runs()]).toEqual([1, 1, false]);
    expect(output).toMatch(
      /wiki stays stopped.*Fix: hybrid app restore wiki --at a1 --replace[^]*The Job restore-\w+ goes on/,
    );
  });

  /** Ctrl-C comes while the first command writes. `again` runs another command, whose Jobs end at once. */
  async function interrupted(line: string) {
    const own = await project();
    const { cluster } = own;
    const stop = new AbortController();
    const snapshots = ["a1", "a2"].map((id, day) => ({
      id,
      time: `2026-01-0${day + 1}T03:00:00Z`,
    }));
    const answer = `${JSON.stringify(snapshots)}\nsnapshot b2 saved`;
    cluster.run = (pod) => {
      if (scriptOf(pod) === restoreScript) stop.abort();
      return stop.signal.aborted ? undefined : answer;
    };
    const first = await own.hybrid(line, { interruption: stop.signal });
    const [job = ""] = own.jobs();
    const pod = job.replace("apis/batch", "api").replace("jobs", "pods");
    const spec = objectAt(own.api.objects.get(job), "spec", "template");
    own.api.set(pod, spec, { spec: { nodeName: "a" }, status: { phase: "Running" } });
    const again = async (next: string, status: JsonObject = { succeeded: 1 }) => {
      const steps: string[] = [];
      cluster.run = (one) => {
        const name = Object.entries(scripts).find(([, text]) => text === scriptOf(one))?.[0];
        steps.push(name ?? "another");
        return answer;
      };
      const onPause = (): void => {
        if (own.api.objects.has(job)) own.api.set(job, { status });
      };
      const { code, output } = await own.hybrid(next, { onPause });
      return {
        code,
        output,
        steps: steps.filter((name) => !["listScript", "another"].includes(name)),
      };
    };
    return { ...own, first, job, again };
  }

  it.each([" --replace", ""])(
    "outlives Ctrl-C with '%s', and the plain command adopts it",
    async (option) => {
      const { first, job, jobs, runs, again } = await interrupted(
        `app restore wiki --at a1${option}`,
      );
      expect([jobs(), runs()]).toEqual([[job], false]);
      expect(first.output).toMatch(
        /goes on in the cluster.*To end it: kubectl -n wiki delete job restore-/,
      );
      expect(first.output).toContain(`Fix: hybrid app restore wiki --at a1${option}\n`);
      const { code, steps, output } = await again("app restore wiki");
      expect([code, steps, jobs(), runs()]).toEqual([0, [], [], true]);
      expect(output).toContain("still works: hybrid app restore wiki --at b2 --replace");
    },
  );

  it("has no deadline, and is not taken for failed between its attempts", async () => {
    const { api, job, again } = await interrupted(restore);
    const spec = objectAt(api.objects.get(job), "spec");
    expect([spec["activeDeadlineSeconds"], spec["backoffLimit"]]).toEqual([undefined, 3]);
    api.set(job, { status: { failed: 1 } });
    expect(await again(restore)).toMatchObject({ code: 0, steps: [] });
  });

  it("starts again if it has given up", async () => {
    const { api, job, again } = await interrupted(restore);
    api.set(job, { status: { conditions: [{ type: "Failed", status: "True" }] } });
    expect(await again(restore)).toMatchObject({ code: 0, steps: ["restoreScript"] });
  });

  it("is ended for another backup, which saves no half-written files", async () => {
    const { again, jobs } = await interrupted(restore);
    const { code, steps } = await again(`${restore} --at a1`, {});
    expect([code, steps, jobs()]).toEqual([0, ["verifyScript", "restoreScript"], []]);
  });

  it("is not adopted once the application has run", async () => {
    const { api, job, again } = await interrupted(restore);
    api.set(job, { status: { succeeded: 1 } });
    api.set(deployment, { spec: { replicas: 1 } });
    expect((await again(restore)).steps).toEqual(["verifyScript", "saveScript", "restoreScript"]);
  });

  it("shows bytes, rate and time left in a few lines a day", async () => {
    const own = await project();
    const { cluster, api } = own;
    const { run } = cluster;
    let [seconds, isWriting] = [0, false];
    const line = (time: number): string =>
      `[${Math.floor(time / 60)}:00] 1.00%  9 files/dirs ${time}.000 MiB, total 90 files/dirs 300.000 GiB\n`;
    cluster.run = (pod) => {
      isWriting = scriptOf(pod) === restoreScript;
      return isWriting ? undefined : run(pod);
    };
    cluster.answer = ({ path: own }) => {
      if (!isWriting || !own.endsWith("/log")) return undefined;
      return line(seconds) + line(seconds + 60);
    };
    const onPause = (now: number): void => {
      seconds = now - (now % 60);
      const [job = ""] = own.jobs();
      api.set(job.replace("apis/batch", "api").replace("jobs", "pods"), {
        status: { phase: "Running" },
      });
      if (now > 86_400) api.set(job, { status: { succeeded: 1 } });
    };
    const { stdout } = await own.hybrid(restore, { onPause, pauseSeconds: 600 });
    const shown =
      stdout.match(/^ {2}[\d.]+ [MG]iB of 300.0 GiB, 8.4 Mbit\/s, \d+ \w+ left$/gm) ?? [];
    expect(shown.length).toBeGreaterThan(40);
    expect(shown.length).toBeLessThan(70);
  });
});

it("a restore shows for which pod it waits, and completes one that 0.4.0 has left", async () => {
  const { api, hybrid, runs } = await project();
  api.set(deployment, { spec: { replicas: 0 } });
  api.set(backupCronJob, { spec: { suspend: true } });
  const pod = "/api/v1/namespaces/wiki/pods/slow";
  api.set(pod, {
    spec: { nodeName: "a", volumes: [{ persistentVolumeClaim: { claimName: "data" } }] },
  });
  const onPause = (seconds: number): void => {
    if (seconds > 65) api.objects.delete(pod);
  };
  const { code, stdout } = await hybrid(restore, { onPause, pauseSeconds: 30 });
  expect([code, runs()]).toEqual([0, true]);
  expect(stdout).toMatch(
    /waiting for the end of pods, 60 s: slow[^]*An earlier restore has not finished/,
  );
});

describe("a copy", () => {
  const lost = 'echo "error: lost connection to pod" >&2; exit 1';
  const silent = "exit 0";
  /** It deletes the files of the volume, as the last step does first. */
  const halfMoved = `rm volume/own; ${lost}`;

  it.each([
    ["", 1, "expected an empty volume, got files such as own", ["own"]],
    [" --replace", 0, "wiki: copied 2 files, for the user 1000", ["a", "b"]],
  ])("with '%s' runs while the application is stopped", async (option, code, message, expected) => {
    const { api, cluster, hybrid, files, runs } = await project();
    const seen: string[] = [];
    const { afterChange } = cluster;
    cluster.afterChange = (request, own) => {
      const replicas = numberAt(api.objects.get(deployment), "spec", "replicas");
      if (own.includes("/hybrid-copy")) seen.push(`${request.method} at ${replicas} replicas`);
      afterChange(request, own);
    };
    expect(await hybrid(`app copy wiki old${option}`)).toMatchObject({
      code,
      output: expect.stringContaining(message) as string,
    });
    expect([files(), runs()]).toEqual([expected, true]);
    expect(seen).toEqual(["POST at 0 replicas", "DELETE at 1 replicas"]);
  });

  it.each([
    ["the transfer", 1, lost],
    ["the transfer, without an error of kubectl", 1, silent],
    ["the last step", 2, halfMoved],
    ["the last step, without an error of kubectl", 2, silent],
  ])("starts again if the connection breaks in %s", async (_, call, fault) => {
    const { hybrid, write, files, runs } = await project();
    write(`break-${call}`, fault);
    const { code, stdout } = await hybrid(copy);
    expect([code, files(), runs()]).toEqual([0, ["a", "b"], true]);
    expect(stdout).toContain("The copy starts again.");
  });

  it.each([
    "read: connection reset by peer",
    "i/o timeout",
    "read: can't assign requested address",
  ])("starts again after '%s', and shows the error of kubectl without its log", async (cause) => {
    const { hybrid, write } = await project();
    const log = `E1230 00:32:34.635896    1099 v2.go:151] "Copying stdout failed" err="${cause}"`;
    const error = `error: error reading from error stream: next reader: ${cause}`;
    write("break-1", `cat >&2 <<END\n${log}\n${error}\nEND\nexit 1`);
    expect((await hybrid(copy)).stdout).toContain(`has broken: ${error}\nThe copy starts again.`);
  });

  it("does not take a volume for empty whose listing was lost", async () => {
    const { hybrid, write, files } = await project();
    write("break-1", silent);
    expect([(await hybrid("app copy wiki old")).code, files()]).toEqual([1, ["own"]]);
  });

  it("leaves the application stopped over an incomplete volume, until a copy succeeds", async () => {
    const { hybrid, write, files, runs } = await project();
    write("break-2", halfMoved);
    for (const call of [3, 5]) write(`break-${call}`, lost);
    const { code, stdout } = await hybrid(copy);
    expect([code, runs()]).toEqual([1, false]);
    expect(stdout).toContain(
      "wiki stays stopped, because the volume may be incomplete. Fix: hybrid app copy wiki <source> --volume data --replace",
    );
    write("volume/a", "");
    expect([(await hybrid("app copy wiki old")).code, runs()]).toEqual([1, false]);
    expect([(await hybrid(copy)).code, files(), runs()]).toEqual([0, ["a", "b"], true]);
  });
});

it("the copy of a dump reports success only after PostgreSQL has confirmed its end", async () => {
  const { api, hybrid, write } = await project();
  const spec = { name: "app_wiki", cluster: { name: "postgres" } };
  api.set("/apis/postgresql.cnpg.io/v1/namespaces/databases/databases/wiki", { spec });
  write(
    "dump",
    "-- PostgreSQL database dump\nCREATE TABLE t ();\n-- PostgreSQL database dump complete\n",
  );
  write(".tools/bin/psql", `#!/bin/sh\nsed -n "s/^SELECT '\\(.*\\)';/\\1/p"`);
  write("break-1", "exit 0");
  const load = async () => (await hybrid("app copy wiki dump --database")).output;
  expect(await load()).toContain("has all of it or nothing. Fix: repeat the command");
  expect(await load()).toContain("wiki: loaded the dump into app_wiki");
});
