import { spawnSync } from "node:child_process";
import { features } from "../..";
import { appsIn } from "../../../apps/model/resolved";
import { storedSecretKeys } from "../../../apps/model/storedSecrets";
import { isKept } from "../../../../config/model/plans/planObjects";
import { type JsonObject, objectAt, textAt, valueAt } from "../../../../base/json";
import { nodeHostnames } from "../../../../config/model/cluster/ownNames";
import type { CoreSettings } from "../../../../config/sections/settings";
import { parseStackFile } from "../../../stackFile/stackText";
import { validate } from "../../../settings/validate";
import { packViolations } from "../../../../tests/features/packViolations";
import { CiliumPolicies, coreDns } from "../../../../tests/support/ciliumPolicies";
import { completeText, exampleInput } from "../../../../tests/support/examples";
import { recordStack, type Sections } from "../../../../tests/support/featureExamples";
import { homeSettings } from "../../../../tests/support/ownNames";
import type { Request } from "../../../../tests/support/recordProgram";
import { namespaceOf, workloadsIn } from "../../../../tests/support/workloads";
import { planGitlabCi } from "../plan";
import { runnerImage } from "../runner";
import { gitlabCiSchema } from "../schema";

const hostname = "gitlab.example.org";
const gitlab = { use: "gitlab", hostname };
const nodes = (exampleInput("home")["nodes"] as readonly object[]).map((node) => ({
  ...node,
  memoryMiB: 16_384,
}));
const settingsOf = (keys: object) => homeSettings({ nodes, apps: [{ ...gitlab, ...keys }] });
const appOf = (keys: object) => appsIn(settingsOf(keys))[0];
const planOf = (keys: object) =>
  settingsOf(keys).features?.find(({ key }) => key === "gitlabCi")?.plan;

function messagesOf(apps: readonly object[], more: object = {}): readonly string[] {
  const sections = { ...exampleInput("home"), nodes, apps, ...more };
  const { problems, warnings } = validate(sections, features);
  return [...problems, ...warnings].map(({ path, message }) => `${path}: ${message}`);
}

it.each([
  [{}, false, false],
  [{ runner: false }, false, false],
  [{ registry: true }, false, true],
  [{ runner: true }, true, true],
  [{ runner: "yes" }, true, true],
  [{ runner: true, registry: false }, true, false],
])("GitLab with %j: runner %s, registry %s", (keys, runner, registry) => {
  const app = appOf(keys);
  const plan = planOf(keys);
  expect({
    runner: [
      plan?.namespaces !== undefined,
      plan?.talosPatches !== undefined,
      app?.extension?.secrets?.["HYBRID_RUNNER_TOKEN"] !== undefined,
      String(app?.env["GITLAB_POST_RECONFIGURE_SCRIPT"]).includes("HYBRID_RUNNER_TOKEN"),
    ].filter((one) => one !== runner),
    registry: [
      app?.routes?.["/v2"] === 5000,
      String(app?.env["GITLAB_OMNIBUS_CONFIG"]).includes("registry_external_url"),
      nodeHostnames(settingsOf(keys)).includes(hostname),
    ].filter((one) => one !== registry),
  }).toEqual({ runner: [], registry: [] });
});

it("pins the runner to the minor version of GitLab", () => {
  const minorOf = (image = "") => /:v?(\d+\.\d+)\./.exec(image)?.[1] ?? image;
  expect(minorOf(runnerImage)).toBe(minorOf(appOf({})?.image));
});

it.each([
  ["Ci::Runner", "started"],
  ["signup_enabled", ""],
])("a failure of the step with %s leaves GitLab: '%s'", (failing, output) => {
  const script = String(appOf({ runner: true })?.env["GITLAB_POST_RECONFIGURE_SCRIPT"]);
  // As the entry point of the image runs it.
  const entryPoint = `set -e; touch() { :; }; gitlab-rails() { [[ $2 != *${failing}* ]]; }
    eval "$0"; printf started`;
  const { stdout, stderr } = spawnSync("bash", ["-c", entryPoint, script], { encoding: "utf8" });
  expect([stdout, stderr.includes("did not register")]).toEqual([output, output !== ""]);
});

const runner = { ...gitlab, runner: true };

it.each<[string, readonly object[], object, RegExp]>([
  ["another entry", [{ use: "gitea", hostname, runner: true }], {}, /runner: .*'use: gitea'/],
  ["no host name", [{ use: "gitlab", runner: true }], {}, /^apps\[0\]\.hostname: /],
  ["access: home", [{ ...runner, access: "home" }], {}, /runner: .*'access: home'/],
  ["own routes", [{ ...runner, routes: { "/x": 81 } }], {}, /routes\["\/v2"\]: is missing/],
  [
    "an own configuration",
    [{ ...runner, env: { GITLAB_OMNIBUS_CONFIG: "" } }],
    {},
    /registry: .*your own GITLAB_OMNIBUS_CONFIG/,
  ],
  [
    "two runners",
    [runner, { ...runner, name: "second", hostname: "second.example.org" }],
    {},
    /^apps\[1\]\.runner: expected one runner/,
  ],
  ["a section without a runner", [gitlab], { gitlabCi: { jobs: 4 } }, /^gitlabCi: has no effect/],
  [
    "jobs beyond the memory of the site",
    [runner],
    { gitlabCi: { jobs: 40 } },
    /^apps: expected memory requests/,
  ],
])("the preview names %s", (_, apps, more, expected) => {
  expect(messagesOf(apps, more)).toContainEqual(expect.stringMatching(expected));
  expect(messagesOf([runner])).not.toContainEqual(expect.stringMatching(expected));
});

describe("the network policy of jobs", () => {
  const lan = {
    lanCidr: "198.51.100.0/24",
    gateway: "198.51.100.1",
    nameservers: ["198.51.100.1"],
  };
  const settings = settingsOf({ runner: true });
  const core = { ...settings, sites: { home: { ...settings.sites.home, ...lan } } } as CoreSettings;
  const policies = (planGitlabCi(gitlabCiSchema.parse({}), core).prerequisites ?? []).filter(
    ({ metadata }) => metadata.namespace === "gitlab-jobs",
  );

  it("excludes a LAN with public addresses", () => {
    const network = new CiliumPolicies(policies as readonly JsonObject[]);
    const reaches = (address: string): boolean =>
      network.connects(
        { namespace: "gitlab-jobs", labels: {} },
        { entity: "world", address },
        8006,
      );
    expect(["198.51.100.2", "203.0.113.2"].map(reaches)).toEqual([false, true]);
  });

  it("stays when the runner is switched off", () => {
    expect(policies.map(isKept)).toEqual([true]);
  });
});

describe("in the complete home example", () => {
  const sections: Sections = parseStackFile(completeText("home"), features).sections;
  let requests: readonly Request[] = [];
  let objects: readonly JsonObject[] = [];
  let network: CiliumPolicies;
  beforeAll(async () => {
    const { settings } = validate(sections, features);
    const keys = storedSecretKeys(settings ?? {});
    const stored = Object.fromEntries(keys.map((key) => [`apps:${key}`, `secret of ${key}`]));
    ({ requests } = await recordStack(sections, features, undefined, stored));
    objects = requests
      .filter(({ kind, properties }) => kind === "inputs" && "apiVersion" in properties)
      .map(({ properties }) => properties);
    network = new CiliumPolicies(objects);
  });
  const job = { namespace: "gitlab-jobs", labels: {} };
  const manager = { namespace: "gitlab-runner", labels: {} };
  const podOf = (name: string) => ({ namespace: name, labels: { "app.kubernetes.io/name": name } });
  const apiServer = { entity: "remote-node", hasApiServer: true } as const;

  it("jobs and the runner reach GitLab and its registry through the Gateway", () => {
    for (const client of [job, manager]) {
      const answers = [80, 5000].flatMap((port) =>
        network.callsRoute(client, podOf("gitlab"), port),
      );
      expect(answers).toEqual(["200", "200", "200", "200"]);
    }
  });

  it("a job reaches a tenant's host name from any node, but not its pod", () => {
    const pod = { namespace: "tenant-alice", labels: {} };
    expect(network.callsRoute(job, pod, 8080)).toEqual(["200", "200"]);
    expect(network.connects(job, pod, 8080)).toBe(false);
  });

  it("a job connects to no pod but CoreDNS, and only the runner to the API server", () => {
    const rendered = JSON.stringify(objects.filter(({ kind }) => kind === "CiliumNetworkPolicy"));
    const ports = [...new Set(rendered.match(/(?<="port":")\d+/g))].map(Number);
    const pods = [...workloadsIn(objects), { ...job, id: "another job" }];
    expect(pods.length).toBeGreaterThan(20);
    const reached = pods.filter((pod) => ports.some((port) => network.connects(job, pod, port)));
    expect(reached.map(({ id }) => id)).toEqual([]);
    expect(network.connects(job, coreDns, 53, "UDP")).toBe(true);
    const open = (client: typeof job) =>
      [443, 2379, 6443, 10250, 50000].filter((port) => network.connects(client, apiServer, port));
    expect([open(job), open(manager)]).toEqual([[443], [443, 6443]]);
  });

  it("a job reaches the internet without mail, and of the LAN only HTTPS of the reverse proxy", () => {
    const addresses = ["198.51.100.7", "10.0.3.1", "10.0.3.2", "10.0.2.10", "169.254.169.254"];
    const reached = addresses.flatMap((address) =>
      [25, 80, 443]
        .filter((port) => network.connects(job, { entity: "world", address }, port))
        .map((port) => `${address}:${port}`),
    );
    expect(reached).toEqual(["198.51.100.7:80", "198.51.100.7:443", "10.0.3.2:443"]);
  });

  it("GitLab and the runner have the same secret token, and the jobs have no Secret", () => {
    const secrets = objects.filter(
      (one) =>
        one["kind"] === "Secret" &&
        (textAt(one, "metadata", "name") === "gitlab-runner" || namespaceOf(one) === job.namespace),
    );
    expect(secrets.map(namespaceOf).sort()).toEqual(["gitlab", "gitlab-runner"]);
    const [first, second] = secrets.map((one) => JSON.stringify(one["stringData"]));
    expect(first).toMatch(/"glrt-[A-Za-z0-9]{40}"/);
    expect(second).toBe(first);
    const others = objects.filter((one) => !secrets.includes(one));
    expect(JSON.stringify(others)).not.toContain("glrt-");
  });

  it("the pack accepts the runner, and gives it no access to a node", async () => {
    const own = requests.filter(({ name }) => name.includes("gitlabCi"));
    const more = own.map((request): Request => {
      const { properties } = request;
      const metadata = objectAt(properties, "metadata");
      if (properties["kind"] === "Namespace" && metadata["name"] === job.namespace) {
        const labels = { "pod-security.kubernetes.io/enforce": "privileged" };
        return { ...request, properties: { ...properties, metadata: { ...metadata, labels } } };
      }
      if (metadata["namespace"] !== manager.namespace || !valueAt(properties, "spec", "template"))
        return request;
      const text = JSON.stringify(properties).replace(
        '"enableServiceLinks":false',
        '"hostPID":true',
      );
      return { ...request, properties: JSON.parse(text) as JsonObject };
    });
    const rulesFor = async (list: readonly Request[]) =>
      (await packViolations(sections, list))
        .filter((one) => one.includes("gitlab-"))
        .map((one) => one.split(":")[0]);
    expect(await rulesFor(own)).toEqual([]);
    const rules = await rulesFor(more);
    expect(rules.sort()).toEqual([
      "host-access-is-allowlisted",
      "privileged-namespaces-are-allowlisted",
    ]);
  });
});
