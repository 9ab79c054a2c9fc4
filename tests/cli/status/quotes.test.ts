import { safeMessage } from "../../../cli/health/pods/podText";
import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { maximumQuotes } from "../../../cli/health/status/quotes";
import {
  exitCodeOfReport,
  hasFailedDeployment,
  subjectsOf,
} from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import type { JsonObject } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import { prodNodes, settings } from "../../support/settings";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";

/* The status quotes before it guesses, and no wait lasts for ever. */

const [hour, day] = [3_600, 86_400];
const image = "ghcr.io/me/wiki:2.4.0";
const entry = { name: "wiki", image, site: "home", port: 80, hostname: "wiki.example.org" };
const wiki = "wiki/wiki";
const home = prodNodes.homeGpu0.name;

type Change = (api: StatusCluster) => void;

async function judged(change: Change, apps: readonly object[] = [entry]) {
  const stack = { ...settings(), apps } as Settings;
  const api = new StatusCluster(stack);
  change(api);
  const { report } = await statusThrough(api, { stack: "main", settings: stack });
  return {
    problems: subjectsOf(report).flatMap(({ name, problems }) =>
      problems.map((one) => ({ name, ...one })),
    ),
    /** Of `hybrid status`, and whether `hybrid up` fails. */
    codes: [exitCodeOfReport(report), hasFailedDeployment(report)],
    screen: statusScreen(report),
  };
}

const setting =
  (...args: Parameters<StatusCluster["set"]>): Change =>
  (api) => {
    api.set(...args);
  };
const waiting =
  (reason: string, message: string): Change =>
  (api) => {
    api.fail(wiki, { state: { waiting: { reason, message } } });
  };
const crash =
  (log: string, reason = "Error"): Change =>
  (api) => {
    api.fail(wiki, {
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: { exitCode: 1, reason } },
    });
    api.logs.set("wiki", log);
  };
const since = (seconds: number, type: string, status: string, more: JsonObject = {}) =>
  conditions(type, status, { lastTransitionTime: ago(seconds), ...more });

beforeEach(() => {
  delete process.env["CI"];
});

describe("a certificate", () => {
  const failed = {
    type: "Issuing",
    status: "False",
    reason: "Failed",
    message: "the order is invalid",
  };
  const ready = { type: "Ready", status: "True", message: "it is up to date" };
  const certificate = (status: JsonObject, name = entry.hostname, key = "gateway/wiki"): Change =>
    setting("certificates", key, { spec: { dnsNames: [name] }, status });
  const renewal = {
    notAfter: ago(-2 * day),
    renewalTime: ago(28 * day),
    failedIssuanceAttempts: 160,
    conditions: [ready, failed],
  };
  const first = (seconds: number, issuing = failed) => ({
    failedIssuanceAttempts: 30,
    conditions: [{ type: "Ready", status: "False", lastTransitionTime: ago(seconds) }, issuing],
  });

  it("whose renewal fails names the days left, the message and the port forward", async () => {
    const { screen, codes } = await judged(certificate(renewal));
    expect(screen).toMatch(
      /: 1 degraded\n[^]*\nProblems\n {2}wiki: the certificate of wiki.example.org is not renewed, and expires within 2 days\n {4}the order is invalid\n {4}Impact: .*\n {4}Next: .*port forward of port 80/,
    );
    expect(codes).toEqual([1, false]);
  });

  it.each<[string, JsonObject, readonly string[]]>([
    ["is not due", { renewalTime: ago(-day) }, []],
    ["has just failed once", { renewalTime: ago(600), failedIssuanceAttempts: 1 }, []],
    ["has failed three times", { renewalTime: ago(-day), failedIssuanceAttempts: 3 }, ["degraded"]],
    ["is late without an attempt", { renewalTime: ago(2 * hour) }, ["degraded"]],
    ["has expired, but is still marked as ready", { notAfter: ago(60) }, ["down"]],
  ])("whose renewal %s", async (_, status, states) => {
    const { problems, screen } = await judged(
      certificate({ notAfter: ago(-20 * day), conditions: [ready], ...status }),
    );
    expect(problems.map(({ state }) => state)).toEqual(states);
    expect(screen).not.toContain("up to date");
  });

  it("is a problem after five days without a port forward", async () => {
    const { screen, codes } = await judged(certificate(first(5 * day)));
    expect(screen).toMatch(
      /\nProblems\n {2}wiki: the certificate of wiki.example.org is not issued; this began 5 days ago\n {4}the order is invalid\n {4}Next: .*port forward/,
    );
    expect(codes).toEqual([1, false]);
  });

  it("keeps the message about a missing record, whose wait ends too", async () => {
    const message = "DNS problem: NXDOMAIN";
    const { problems, codes } = await judged(certificate(first(day, { ...failed, message })));
    expect(problems).toMatchObject([{ kind: "dns", state: "down", detail: message }]);
    expect(codes).toEqual([1, false]);
  });

  it.each<[string, JsonObject, string]>([
    ["gateway/other", first(60), "pending"],
    ["gateway/other", first(day), "down"],
    ["gateway/other", renewal, "degraded"],
    ["vault/server", renewal, "degraded"],
  ])("%s of no row has its own: case %#", async (key, status, state) => {
    const { problems } = await judged(certificate(status, "other.example.org", key));
    expect(problems).toMatchObject([{ name: `Certificate ${key}`, state, detail: failed.message }]);
  });

  it("for a wildcard is reported once, in the row that uses it", async () => {
    const { problems } = await judged(certificate(renewal, "*.example.org", "gateway/all"));
    expect(problems.map(({ name }) => name)).toEqual(["inference", "wiki"]);
  });
});

describe("the original message stays", () => {
  it("for an image of another platform, which exists", async () => {
    const detail = "no match for platform in manifest: not found";
    const { problems, screen } = await judged(waiting("ErrImagePull", detail));
    expect(problems).toMatchObject([
      { cause: `wrong image: ${image} is built for another platform`, detail },
    ]);
    expect(screen).toContain("Next: name an image for linux/amd64");
  });

  it.each([
    ["ErrImagePull", "failed to resolve x: not found"],
    ["ErrImagePull", "pull access denied"],
    ["CreateContainerConfigError", "container has runAsNonRoot and image will run as root"],
    ["CreateContainerConfigError", 'secret "tls" not found'],
  ])("for %s: %s", async (reason, message) => {
    expect((await judged(waiting(reason, message))).screen).toContain(`\n    ${message}\n`);
  });

  it.each(["2 Insufficient memory", "2 Insufficient cpu", "untolerated taint"])(
    "for the scheduler's '%s'",
    async (message) => {
      const refused = conditions("PodScheduled", "False", { reason: "Unschedulable", message });
      const { problems } = await judged(
        setting("pods", wiki, refused, { spec: { nodeName: null } }),
      );
      expect(problems).toMatchObject([{ detail: message }]);
    },
  );

  it("for more problems than get a log, without secrets", async () => {
    const names = Array.from({ length: 3 * maximumQuotes }, (_, index) => `n${index}`);
    const { problems } = await judged(
      (api) => {
        api.secrets = { KEY: "hunter2hunter2" };
        const state = { waiting: { reason: "ErrImagePull", message: "hunter2hunter2 is odd" } };
        for (const name of names) api.fail(`${name}/${name}`, { state });
      },
      names.map((name) => ({ ...entry, name, hostname: `${name}.example.org` })),
    );
    expect(problems.map(({ detail }) => detail)).toEqual(names.map(() => "[secret] is odd"));
  });

  it("with its end, if it is long", () => {
    const text = safeMessage(`failed to pull ${"x".repeat(900)}: not found`, []);
    expect(text).toMatch(/^failed to pull x+…x+: not found$/);
    expect(text).toHaveLength(400);
  });

  it("for a probe whose own output names a port", async () => {
    const detail =
      "Readiness probe failed: database: dial tcp 10.0.0.1:5432: connect: connection refused";
    const { problems } = await judged((api) => {
      api.fail(wiki, { state: { running: { startedAt: ago(900) } } });
      api.warn(wiki, "Unhealthy", detail);
    });
    expect(problems).toMatchObject([{ cause: "it runs, but fails its health check", detail }]);
  });
});

describe("words of a log", () => {
  it.each([
    ["su-exec: setgroups: Operation not permitted", "'podSecurity: baseline'"],
    ['ERROR: permission denied to create extension "vector"', "'database.extensions'"],
    ["exec /app: exec format error", "linux/amd64"],
    ["mkdir /run/x: permission denied", "'scratch' or 'volumes'"],
    ["ENOSPC: System limit for number of file watchers reached", "max_user_watches"],
    ["inotify_add_watch /data: no space left on device", "max_user_watches"],
    ["write /data/x: no space left on device", "a volume is full"],
  ])("give only a guess: %s", async (log, advice) => {
    const { screen } = await judged(crash(log));
    const [, guess] = /\n {4}Guess: (.*)/.exec(screen) ?? [];
    expect(guess).toContain(advice);
    expect(screen).toContain(
      `wiki: it crashes with exit code 1\n    | ${log}\n    Guess: ${guess ?? ""}\n    Next: hybrid app logs wiki`,
    );
  });

  it("give none for a refusal that names no file", async () => {
    const { screen } = await judged(crash("ERROR: permission denied for table users"));
    expect(screen).toContain("table users\n    Next: hybrid app logs wiki");
  });

  it.each(["OOMKilled", "StartError"])("have their command after %s", async (reason) => {
    expect((await judged(crash("", reason))).screen).toContain("\n    Log: hybrid app logs wiki\n");
  });
});

describe("a wait", () => {
  it.each<[string, (seconds: number) => Change, string, string]>([
    [
      "a cordoned node",
      (seconds) => {
        const taint = {
          key: "node.kubernetes.io/unschedulable",
          effect: "NoSchedule",
          timeAdded: ago(seconds),
        };
        return setting("nodes", home, { spec: { unschedulable: true, taints: [taint] } });
      },
      "pending",
      "degraded",
    ],
    [
      "a former node",
      (seconds) => setting("nodes", "old", since(seconds, "Ready", "Unknown")),
      "pending",
      "down",
    ],
    [
      "a restore",
      (seconds) =>
        setting("restores", "kube-system/hybrid-restore", {
          metadata: { creationTimestamp: ago(seconds) },
        }),
      "pending",
      "degraded",
    ],
    [
      "a dependency in Flux",
      (seconds) =>
        setting(
          "kustomizations",
          "a/b",
          since(seconds, "Ready", "False", { reason: "DependencyNotReady" }),
        ),
      "pending",
      "down",
    ],
    [
      "an object that Flux applies",
      (seconds) => setting("kustomizations", "a/b", since(seconds, "Ready", "Unknown")),
      "",
      "down",
    ],
    [
      "pods that are always new",
      (seconds) => (api) => {
        api.set("deployments", wiki, since(seconds, "Available", "False"));
        api.fail(wiki, { state: { running: { startedAt: ago(5) } } });
      },
      "starting",
      "down",
    ],
    [
      "a container that keeps running out of memory",
      (seconds) => {
        const status = {
          name: "wiki",
          ready: true,
          restartCount: seconds / 60,
          state: { running: { startedAt: ago(20) } },
          lastState: { terminated: { reason: "OOMKilled" } },
        };
        return setting("pods", wiki, { status: { containerStatuses: [status] } });
      },
      "starting",
      "degraded",
    ],
  ])("for %s ends, and fails no deployment", async (_, change, early, late) => {
    const [young, old] = [await judged(change(60)), await judged(change(2 * day))];
    expect([young, old].map(({ problems }) => problems.map(({ state }) => state).join())).toEqual([
      early,
      late,
    ]);
    expect(old.codes).toEqual([1, false]);
  });

  it.each([
    [60, "starting"],
    [hour, "down"],
  ])(
    "for a controller that has not seen a change of %d seconds ago is %s",
    async (seconds, state) => {
      const { problems } = await judged((api) => {
        api.delete(wiki, "pods");
        api.set("deployments", wiki, {
          metadata: { generation: 2, managedFields: [{ time: ago(seconds) }] },
        });
      });
      expect(problems).toMatchObject([{ state }]);
    },
  );

  it.each([
    [60, []],
    [day, ["down"]],
  ])("of %d seconds for Knative is %j", async (seconds, states) => {
    const { problems } = await judged(
      (api) => {
        api.delete(wiki, "deployments", "pods");
        api.set("knativeServices", "wiki/wiki-server", since(seconds, "Ready", "Unknown"));
      },
      [{ ...entry, scaleToZero: true }],
    );
    expect(problems.map(({ state }) => state)).toEqual(states);
  });

  it("for the refused pod of a job is a problem", async () => {
    const { problems } = await judged(
      (api) => {
        api.delete(wiki, "deployments", "pods");
        api.set("cronJobs", wiki);
        api.set("jobs", "wiki/run", {
          metadata: { ownerReferences: [{ controller: true, name: "wiki" }] },
        });
        api.warn("wiki/run", "FailedCreate", "exceeded quota");
      },
      [{ name: "wiki", image, site: "home", schedule: "0 3 * * *" }],
    );
    expect(problems).toMatchObject([{ kind: "job", state: "down", detail: "exceeded quota" }]);
  });
});
