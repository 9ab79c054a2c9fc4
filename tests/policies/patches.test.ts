import { setCurrentStack } from "../../policies/engine/currentStack";
import { merged } from "../../policies/read/patches/merged";
import { sitesAreRequiredNotPreferred } from "../../policies/rules/placement/sitesAreRequiredNotPreferred";
import { singleWritersAreRecreated } from "../../policies/rules/pods/singleWritersAreRecreated";
import { costIn, type Messages, messagesOn, refusing } from "../support/packVerdict";
import { type Subject, unknown, violationsOf } from "../support/violationsOf";
import { offeredIn } from "./permissions";
import {
  claim,
  claimSpec,
  compliantCluster,
  deployment,
  manifest,
  mariaDb,
  mounting,
  onSite,
  release,
  requiring,
} from "./subjects";

const [critical, heavy] = ["critical-services-stay-on-vps", "heavy-services-stay-at-home"];
const unchecked = "placement-is-checked";

const patchOf = (type: string, name: string, fields: object, namespace = "apps"): Subject => ({
  ...manifest(`${type}Patch`, name, { ...fields }, namespace),
  name: "move",
});
const podPatch = (name: string, spec: object, namespace?: string): Subject =>
  patchOf("apps/v1:Deployment", name, { spec: { template: { spec } } }, namespace);
const running = (image: string, ...args: readonly string[]) => ({
  containers: [{ name: "main", image, args }],
});
const authentik = running("ghcr.io/goauthentik/server:2026.8.0", "server");
const verdictOn = (...subjects: readonly Subject[]): Promise<Messages> =>
  messagesOn([...compliantCluster, ...subjects]);

beforeEach(() => {
  setCurrentStack({ deployed: () => [] });
});

describe("a patch of a chart of the catalogue", () => {
  const certManager = (inputs = {}, values = {}): Subject =>
    release("cert-manager", { global: onSite("vps"), ...values }, inputs);

  it("is refused if it moves cert-manager home, and passes with the printed setting", async () => {
    const site = { key: "hybrid.cluster/site", operator: "In", values: ["home"] };
    const all = [
      ...compliantCluster,
      certManager({ namespace: "cert-manager" }),
      podPatch("cert-manager", { ...onSite("home"), affinity: requiring(site) }, "cert-manager"),
    ];
    const messages = await messagesOn(all);

    expect(Object.keys(messages)).toEqual([critical]);
    const [message = ""] = messages[critical] ?? [];
    expect(message).toMatch(
      /^release 'cert-manager' Deployment 'cert-manager': may run on .*worker-0.* \(after the patch 'move'\), .* Fix: select only the site vps in the patch 'move'/,
    );
    expect(await messagesOn(all, offeredIn(message))).toEqual({});
  });

  it.each([
    ["cert-manager-webhook", {}, {}],
    ["tls-cert-manager-webhook", { name: "tls" }, {}],
    ["cert-manager-webhook", { name: "tls" }, {}],
    ["tls-webhook", {}, { fullnameOverride: "tls" }],
  ])("finds %s", async (name, inputs, values) => {
    const messages = await verdictOn(certManager(inputs, values), podPatch(name, onSite("home")));
    expect(Object.keys(messages)).toEqual([critical]);
  });

  it.each([
    ["another name", podPatch("other", onSite("home"))],
    ["another namespace", podPatch("cert-manager", onSite("home"), "other")],
  ])("is named as unchecked with %s", async (_, patch) => {
    expect(Object.keys(await verdictOn(certManager(), patch))).toEqual([unchecked]);
  });

  it("passes if it leaves the site, or corrects it", async () => {
    const tolerations = [{ operator: "Exists" }];
    expect(await verdictOn(certManager(), podPatch("cert-manager", { tolerations }))).toEqual({});
    expect(await verdictOn(release("grafana"), podPatch("grafana", onSite("home")))).toEqual({});
    expect(refusing(await verdictOn(release("grafana")))).toEqual([heavy]);
  });

  it("counts the volumes of further replicas", async () => {
    const persistence = { storageClass: "hcloud-volumes", size: "10Gi" };
    const loki = release("loki", { singleBinary: { replicas: 1, persistence } });
    const patch = patchOf("apps/v1:StatefulSet", "loki", { spec: { replicas: 3 } });
    expect(costIn(await messagesOn([loki, patch]))).toMatch(/1\.72$/);
  });
});

describe("a patch of an object", () => {
  const login = deployment("login", { ...authentik, ...onSite("vps") });
  const inYaml = {
    type: "kubernetes:yaml/v2:ConfigGroup",
    name: "files",
    inputs: { objs: [{ apiVersion: "apps/v1", ...login.inputs }] },
  };
  const ours = { ...login, parent: { type: "hybrid:feature:login", name: "login" } };

  it.each([
    ["of the owner", login],
    ["in YAML", inYaml],
    ["of the platform", ours],
  ])("%s is judged on it", async (_, target) => {
    const patch = podPatch("login", onSite("home"));
    expect(Object.keys(await verdictOn(target, patch))).toEqual([critical]);
    expect(Object.keys(await verdictOn(patch, target))).toEqual([critical]);
    expect(await verdictOn(target, podPatch("login", onSite("vps")))).toEqual({});
  });

  it("is judged if it takes the name and the namespace from the outputs of its target", async () => {
    const { inputs, ...patch } = podPatch("login", onSite("home"));
    const metadata = { name: unknown, namespace: unknown };
    const propertyDependencies = { metadata: [login] };
    const byOutputs = { ...patch, inputs: { ...inputs, metadata }, propertyDependencies };
    expect(refusing(await verdictOn(login, byOutputs))).toEqual([critical]);
  });

  it("replaces the whole node selector", async () => {
    const patch = podPatch("login", { nodeSelector: { "kubernetes.io/os": "linux" } });
    expect(refusing(await verdictOn(login, patch))).toEqual([critical]);
  });

  it("cannot separate a pod from its volume", async () => {
    const web = deployment("web", { ...onSite("vps"), ...mounting("data") });
    const data = claim("data", claimSpec("hcloud-volumes"));
    const messages = await verdictOn(data, web, podPatch("web", onSite("home")));
    expect(refusing(messages)).toEqual(["storage-belongs-to-its-site"]);
  });

  it("is named in the fix of a selector that matches no node", async () => {
    const messages = await verdictOn(login, podPatch("login", onSite("moon")));
    expect(messages["pods-can-be-scheduled"]?.join()).toContain(
      "Fix: change spec.template.spec.nodeSelector of the patch 'move'",
    );
  });

  it("changes the members of an operator's database", async () => {
    const type = "k8s.mariadb.com/v1alpha1:MariaDB";
    const patch = patchOf(type, "galera", { spec: { replicas: 2 } }, "dns");
    expect((await verdictOn(mariaDb(), patch))["quorum-members-are-odd"]?.join()).toMatch(
      /^MariaDB 'dns\/galera': .*2.*\(after the patch 'move'\)/,
    );
  });

  it("may add a preference to a required site", async () => {
    const site = { key: "hybrid.cluster/site", operator: "In", values: ["vps"] };
    const preferred = [{ weight: 1, preference: { matchExpressions: [site] } }];
    const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: preferred };
    const count = async (target: Subject): Promise<number> => {
      const all = [target, podPatch("login", { affinity: { nodeAffinity } })];
      return (await violationsOf(sitesAreRequiredNotPreferred, all)).violations.length;
    };
    expect([await count(login), await count(deployment("login", {}))]).toEqual([0, 1]);
  });

  it("also reaches the rules that do not look inside of charts", async () => {
    const web = deployment("web", mounting("data"), { strategy: { type: "Recreate" } });
    const patch = patchOf("apps/v1:Deployment", "web", { spec: { replicas: 2 } });
    const all = [claim("data", claimSpec("proxmox")), web, patch];
    expect((await violationsOf(singleWritersAreRecreated, all)).violations).toEqual([
      expect.stringContaining("in 2 replicas (after the patch 'move')"),
    ]);
  });
});

describe("a patch of a node", () => {
  const nodePatch = (name: string, fields: object): Subject =>
    manifest("core/v1:NodePatch", name, { ...fields });

  it("cannot move a node to another site", async () => {
    const metadata = { labels: onSite("vps").nodeSelector };
    const login = deployment("login", { ...authentik, ...onSite("vps") });
    const messages = await verdictOn(login, nodePatch("worker-0", { metadata }));

    expect(Object.keys(messages)).toEqual([critical]);
    expect(messages[critical]?.join()).toContain("may run on worker-0,");
  });

  it.each([{ taints: [{ key: "a", effect: "NoSchedule" }] }, { unschedulable: true }])(
    "with %j closes it",
    async (spec) => {
      const pods = deployment("web", { nodeSelector: { "kubernetes.io/hostname": "worker-0" } });
      expect(await verdictOn(pods, nodePatch("gpu-0", { spec }))).toEqual({});
      expect(refusing(await verdictOn(pods, nodePatch("worker-0", { spec })))).toEqual([
        "pods-can-be-scheduled",
      ]);
    },
  );
});

it("a patch merges containers by their names, and replaces tolerations", () => {
  const base = { containers: [{ name: "a", image: "a:1" }], tolerations: [{ key: "a" }] };
  const containers = [{ name: "b" }, { name: "a", args: ["x"] }];
  expect(merged(base, { containers, tolerations: [{ key: "b" }] })).toEqual({
    containers: [{ name: "a", image: "a:1", args: ["x"] }, { name: "b" }],
    tolerations: [{ key: "b" }],
  });
});
