import { Progress } from "../../cli/base/terminal/progress";
import type { Plan } from "../../cli/deploy/guard/plan";
import { DeploymentWatch } from "../../cli/deploy/up/watch";
import type { Administrator } from "../../cli/stack/cluster/openAdministrator";
import type { Call } from "../../components/shared/kubernetes/connection";
import type { Json, JsonObject } from "../../base/json";
import { emptyShareCode } from "../../platform/apps/model/shareChecks";
import { fakeContext } from "../support/runHybrid";

const image = "ghcr.io/me/wiki:1.0.O";
const resolving = `failed to pull and unpack image "${image}": failed to resolve reference "${image}"`;
const notFound = `${resolving}: ${image}: not found`;
const password = "p@ss/w0rd-of-wiki";
const podSpec = (name: string) => ({ containers: [{ name: "app", image: name }] });
const deployment = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "wiki", namespace: "wiki" },
  spec: { selector: { matchLabels: { app: "wiki" } }, template: { spec: podSpec(image) } },
};
const waiting = (reason: string, message = "") => ({ state: { waiting: { reason, message } } });
const crashed = {
  ...waiting("CrashLoopBackOff"),
  lastState: { terminated: { exitCode: 3, reason: "Error" } },
};

function watched(object: JsonObject & Record<"apiVersion" | "kind", string> = deployment) {
  const type = `kubernetes:${object.apiVersion}:${object.kind}`;
  const cluster = { pods: [] as Json[], log: "", spec: podSpec(image) as JsonObject, failing: "" };
  const ask = ({ path }: Call): Promise<Json> => {
    const last = path.split("/").at(-1) ?? "";
    const responses: JsonObject = {
      v1: { resources: [{ kind: object.kind, name: "things", namespaced: true }] },
      wiki: object,
      pods: { items: cluster.pods },
      secrets: { items: [{ data: { password: btoa(password), port: btoa("5432") } }] },
      events: { items: [{ reason: "FailedMount", message: "no disk" }] },
    };
    if (last === cluster.failing) return Promise.reject(new Error("no response"));
    return Promise.resolve(responses[last] ?? null);
  };
  const said: string[] = [];
  const stop = jest.fn();
  const impatient = { ask, askText: () => Promise.resolve(cluster.log) };
  const context = fakeContext({
    administrator: () => Promise.resolve({ cluster: { impatient } } as unknown as Administrator),
    progress: new Progress({ screen: { write: (text) => said.push(text.trimEnd()) } }),
  });
  const plan = { resources: [{ type, name: "wiki", after: { inputs: object } }] };
  const watch = new DeploymentWatch(context, plan as unknown as Plan, stop);
  const step = (text: string): void => {
    watch.steps.read(` ~  ${text}\n`);
  };
  step(`${type} wiki updating (0s)`);
  let now = 0;
  /** The container has each status for 12 seconds. */
  const pass = async (...statuses: readonly (JsonObject | undefined)[]): Promise<void> => {
    for (const status of statuses) {
      const metadata = { name: "wiki-1", namespace: "wiki", uid: "1" };
      const containerStatuses = [{ name: "app", ...status }];
      cluster.pods = status
        ? [{ metadata, spec: cluster.spec, status: { containerStatuses } }]
        : [];
      for (let poll = 0; poll < 6; poll += 1) await watch.poll((now += 2));
    }
  };
  const failPulls = async (message: string, times: number): Promise<void> => {
    for (let time = 0; time < times; time += 1)
      await pass(waiting("ImagePullBackOff", message), waiting("ErrImagePull", message));
  };
  return { watch, cluster, said, stop, step, pass, failPulls };
}

beforeEach(() => jest.replaceProperty(process, "env", {}));
afterEach(() => jest.restoreAllMocks());

it.each([
  ["the share of the deployment", "shared-00000001", ["wiki"]],
  ["the share of the run that it repairs", "shared-00000002", []],
])("stops only for a pod that refuses %s", async (_, claimName, stoppedFor) => {
  const specWith = (claim: string) => ({
    ...podSpec(image),
    volumes: [{ persistentVolumeClaim: { claimName: claim } }],
  });
  const template = { spec: specWith("shared-00000001") };
  const { watch, cluster, stop } = watched({
    ...deployment,
    spec: { ...deployment.spec, template },
  });
  const check = {
    name: "check-shared-00000001",
    state: { terminated: { exitCode: emptyShareCode } },
  };
  const metadata = { name: "wiki-1", namespace: "wiki" };
  cluster.pods = [
    { metadata, spec: specWith(claimName), status: { initContainerStatuses: [check] } },
  ];
  for (let now = 0; now < 20; now += 2) await watch.poll(now);
  expect([watch.withEmptyShares, stop.mock.calls.length]).toEqual([stoppedFor, stoppedFor.length]);
});

describe("the wait for an image", () => {
  it.each([
    [notFound, 1, 1],
    [`${resolving}: pull access denied, repository does not exist`, 2, 0],
    [`${resolving}: pull access denied, repository does not exist`, 5, 1],
    [`${resolving}: 503 Service Unavailable`, 9, 0],
    [`${resolving}: 429 Too Many Requests`, 9, 0],
    [`${resolving}: dial tcp: lookup ghcr.io: no such host`, 9, 0],
    ["failed to copy: could not fetch content descriptor from remote: not found", 9, 0],
  ])("with '%s', %i times, ends %i times", async (message, times, stops) => {
    const { failPulls, stop, said } = watched();
    await failPulls(message, times);
    expect(said).toEqual([`pod wiki/wiki-1: container app: ImagePullBackOff: ${message}`]);
    expect(stop).toHaveBeenCalledTimes(stops);
  });

  it("continues after a failure from before the run: the image may exist by now", async () => {
    const { pass, stop } = watched();
    await pass(waiting("ErrImagePull", notFound), waiting("ImagePullBackOff", notFound));
    expect(stop).not.toHaveBeenCalled();
  });

  it("ignores the pod of the run that it repairs", async () => {
    const { cluster, failPulls, stop, said } = watched();
    cluster.spec = podSpec("ghcr.io/me/wiki:former");
    await failPulls(notFound, 3);
    expect([said, stop.mock.calls]).toEqual([[], []]);
  });

  it("ends only after all other steps", async () => {
    const { watch, step, failPulls, stop } = watched();
    step("hcloud:index:Server vps-1 creating (0s)");
    await failPulls(notFound, 3);
    expect(stop).not.toHaveBeenCalled();
    step("hcloud:index:Server vps-1 created (70s)");
    await failPulls(notFound, 1);
    expect(watch.wrongImages).toEqual([image]);
  });

  it("ends if Knative finds no digest", async () => {
    const message = `Unable to fetch image "${image}": unexpected status code 404 Not Found`;
    const status = { conditions: [{ type: "Ready", status: "False", message }] };
    const { watch, pass, said } = watched({
      ...deployment,
      apiVersion: "serving.knative.dev/v1",
      kind: "Service",
      status,
    });
    await pass(undefined, undefined);
    expect([said, watch.wrongImages]).toEqual([[`Service wiki: Ready: ${message}`], [image]]);
  });

  it("continues while the API server does not respond", async () => {
    const { cluster, failPulls, stop } = watched();
    cluster.failing = "pods";
    await failPulls(notFound, 2);
    expect(stop).not.toHaveBeenCalled();
  });
});

describe("a pod that does not start", () => {
  it("shows its exit code and its log once, without secrets and control characters", async () => {
    const { watch, cluster, pass, said, step } = watched();
    cluster.log = [
      "\x1b[2J\x1b]0;title\x07\r\u202eport 5432",
      `using ${password}, ${encodeURIComponent(password)}, ${btoa(password)}`,
      `${"x".repeat(390)} ${password}`,
      'redis://:other@cache {"api_key": "other"}',
      "A temporary password is provided for this session: other",
    ].join("\n");
    await pass(crashed, crashed);
    expect(said.flatMap((text) => text.split("\n"))).toEqual([
      "pod wiki/wiki-1: container app: CrashLoopBackOff, exit code 3 (Error)",
      "  | port 5432",
      "  | using [secret], [secret], [secret]",
      `  | ${"x".repeat(390)} [secret]`,
      '  | redis://:[secret]@cache {"api_key": [secret]',
      "  | A temporary password is provided for this session: [secret]",
      "  Its log: kubectl -n wiki logs wiki-1 -c app --previous",
    ]);
    step("kubernetes:apps/v1:Deployment wiki **updating failed** error: timed out");
    expect(watch.reasons).toEqual(said);
  });

  it.each(["CI", "unreadable Secrets", "files from Vault"])(
    "shows no log with %s",
    async (cause) => {
      const { cluster, pass, said } = watched();
      cluster.log = "confidential";
      if (cause === "CI") process.env["CI"] = "true";
      else if (cause === "unreadable Secrets") cluster.failing = "secrets";
      else cluster.spec = { ...cluster.spec, volumes: [{ csi: {} }] };
      await pass(crashed);
      expect(said).toEqual([expect.stringMatching(/\(Error\)\n {2}Its log/)]);
    },
  );

  it("shows the last warning of a slow start after a minute, but not after its success", async () => {
    const { watch, pass, said, step } = watched();
    const creating = waiting("ContainerCreating");
    await pass(creating, creating, creating);
    expect(said).toEqual([]);
    await pass(creating, creating, creating);
    expect(said).toEqual([expect.stringContaining("FailedMount: no disk")]);
    step("kubernetes:apps/v1:Deployment wiki updated (80s)");
    expect(watch.reasons).toEqual([]);
  });
});

describe("an object of the owner's kind, whose fields have other types than those of a workload", () => {
  const failed = { type: "Ready", status: "False", message: "no license" };

  it.each<[string, JsonObject]>([
    ["a map of containers", { spec: { template: { spec: { containers: { app: { image } } } } } }],
    ["a null among its containers", { spec: { template: { spec: { containers: [null] } } } }],
    ["a map as a reason", { status: { conditions: [{ ...failed, reason: { code: 7 } }] } }],
  ])("has its condition shown with %s", async (_, fields) => {
    const { pass, said } = watched({
      ...deployment,
      apiVersion: "example.org/v1",
      kind: "Widget",
      status: { conditions: [failed] },
      ...fields,
    });
    await pass(...Array.from({ length: 6 }, () => undefined));
    expect(said).toEqual(["Widget wiki: Ready: no license"]);
  });

  it("selects no pod with a text as its matchLabels", async () => {
    const spec = { selector: { matchLabels: "app=wiki" } };
    const { pass, said } = watched({
      ...deployment,
      apiVersion: "example.org/v1",
      kind: "Widget",
      spec,
    });
    await pass(crashed, crashed);
    expect(said).toEqual([]);
  });
});
