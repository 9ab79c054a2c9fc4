import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { timeoutOf } from "../../cli/commands/verify/run";
import { isFirstDeployment, offerVerification } from "../../cli/deploy/up/verification";
import { ok } from "../../cli/health/checks/check";
import { exitCodeOfResults } from "../../cli/health/checks/runChecks";
import { announcingNode } from "../../cli/health/verify/announcingNode";
import { gateway } from "../../cli/health/verify/checks/gateway";
import { smallMtu } from "../../cli/health/verify/checks/network";
import { volumes } from "../../cli/health/verify/checks/volumes";
import { disposableCopy } from "../../cli/stack/cluster/storageClasses";
import { failed, notChecked } from "../../cli/health/verify/diagnosis";
import { mtuOf } from "../../cli/health/verify/probes";
import { reportText } from "../../cli/health/verify/report";
import { Sandbox } from "../../cli/health/verify/sandbox";
import type { Json } from "../../base/json";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { exampleText } from "../support/examples";
import {
  closeFakes,
  deployedProject,
  FakeCluster,
  fakeProject,
  fakeStackFile,
} from "../support/fakeCluster";
import { fakeContext, fakeMachine, runHybrid } from "../support/runHybrid";
import { upContext } from "../support/upContext";

/* `make drill NAME=verify` runs the command on real nodes. These are the cases that they cannot show. */

const settings = parseSettings(exampleText("hybrid"));
const { interruption } = fakeContext();
const common = { talosconfig: "", joined: () => Promise.resolve(new Map()), interruption };

afterEach(closeFakes);

async function sandboxOn(answer: FakeCluster["answer"]): Promise<Sandbox> {
  const fake = await FakeCluster.start();
  fake.answer = answer;
  delete process.env["KUBECONFIG"];
  return new Sandbox(fakeContext({ directory: deployedProject(fake), stack: "main" }), 1);
}

describe("the command", () => {
  const line = "verify --only vault --timeout 5 --json";

  it("names the cluster, and removes its namespace, with a control plane down and a cut", async () => {
    const fake = await FakeCluster.start({ controlPlanes: ["a", "b"] });
    fake.down.add(0);
    fake.afterChange = ({ method }, created) => {
      if (method === "POST" && fake.changes.length === 1) fake.cut(60);
      if (method === "POST") fake.set(`${created}/serviceaccounts/default`, {});
    };
    const directory = deployedProject(fake);
    const { stdout, stderr } = await runHybrid(line, { directory, onPause: fake.onPause });
    expect(stderr).toMatch(/^using the cluster of the stack main at .*\.2:6443\nverifying /m);
    expect(JSON.parse(stdout)).toMatchObject({ findings: [{ check: "vault" }] });
    expect(fake.changes.filter((change) => change.includes(" namespaces/"))).toEqual([
      expect.stringMatching(/^POST namespaces.hybrid-verify-/),
      expect.stringMatching(/^DELETE namespaces.hybrid-verify-/),
    ]);
  });

  it("creates nothing in the cluster of another stack with the same nodes", async () => {
    const other = await FakeCluster.start({ stack: "larger" });
    const files = { "Pulumi.main.yaml": fakeStackFile(), kubeconfig: other.kubeconfig };
    const { code, stderr } = await runHybrid(line, { directory: fakeProject(files) });
    expect([code, other.changes]).toEqual([2, []]);
    expect(stderr).toContain("got that of the stack larger");
  });
});

describe("the report", () => {
  const passed = ["a", "b"].map((node) => ({ check: "dns", ...ok(node, "works") }));
  const skipped = { check: "vault", ...notChecked("store", "is absent", "hybrid up") };
  const broken = { check: "dns", ...failed("c", "fails", { cause: "a cause", fix: "a step" }) };

  it("joins the nodes that passed, and prints the cause of a problem", () => {
    expect(reportText([...passed, broken]).split("\n")).toEqual([
      "  ok       dns  a, b  works",
      "  PROBLEM  dns  c     fails",
      "      Likely cause: a cause. Fix: a step",
      "",
      "problems found",
    ]);
  });

  it("does not count a check that did not run as passed", () => {
    const runs = [passed, [...passed, skipped], [skipped, broken]];
    expect(runs.map(exitCodeOfResults)).toEqual([0, 3, 1]);
  });
});

it("reads --timeout in seconds or minutes, and refuses other values", () => {
  expect([undefined, "90", " 90s", "5M"].map(timeoutOf)).toEqual([180, 90, 90, 300]);
  for (const text of ["0", "601", "-1", "1.5", "", "soon"]) {
    expect(() => timeoutOf(text)).toThrow(`expected 1 to 600 seconds, got '${text}'`);
  }
});

it("takes the MTU of Cilium's route, and blames its values if they exceed the stack's", () => {
  expect(mtuOf("default via 10.244.1.9 dev eth0 mtu 1370 10.244.1.9 dev eth0", "1420")).toBe(1_370);
  expect(smallMtu(1_370, settings).fix).toContain("sites.home.underlayMtuBytes");
  expect(smallMtu(1_450, settings).fix).toContain("helmValues.cilium");
});

it("copies a class with its parameters, but neither as the default nor with retained volumes", () => {
  const annotations = {
    "storageclass.kubernetes.io/is-default-class": "true",
    "meta.helm.sh/release-name": "csi",
    defaultVolumeType: "local",
  };
  const metadata = { name: "fast", uid: "1", resourceVersion: "2", annotations };
  const original = { metadata, parameters: { storage: "zfs" }, reclaimPolicy: "Retain" };
  const copy = disposableCopy(original, "copy", { uid: "3" });
  expect(copy).toMatchObject({ parameters: { storage: "zfs" }, reclaimPolicy: "Delete" });
  expect(copy["metadata"]).toEqual({
    name: "copy",
    annotations: { defaultVolumeType: "local" },
    ownerReferences: [{ uid: "3" }],
  });
});

it("prints the refusal of a storage driver, with the datastore as its cause", async () => {
  const sandbox = await sandboxOn(({ path: called, query }) => {
    if (called.endsWith("/storageclasses")) return { items: [{ metadata: { name: "proxmox" } }] };
    const isOfClaim = query["fieldSelector"]?.includes("PersistentVolumeClaim") === true;
    return { status: { phase: "Pending" }, items: isOfClaim ? [{ message: "out of space" }] : [] };
  });
  const probes = () => Promise.resolve({ running: [], failures: [] });
  const [finding] = await volumes.run({ ...common, sandbox, settings, probes });
  expect(finding?.seen).toBe("a claim gets no volume: out of space");
  expect(finding?.fix).toContain("the datastore local-zfs is full");
});

it("removes the namespace of a killed run, but not that of a run in progress", async () => {
  const at = (name: string, time: string) => ({
    metadata: { name, creationTimestamp: `2026-01-01T${time}:00Z` },
  });
  const deleted: string[] = [];
  const sandbox = await sandboxOn(({ method, path: called, query }) => {
    if (method === "DELETE") deleted.push(called);
    const items = [at("killed", "09:00"), at("running", "11:30")];
    return query["labelSelector"] === "hybrid.cluster/verify" ? { items } : at("own", "12:00");
  });
  await sandbox.open();
  expect(deleted).toEqual(["/api/v1/namespaces/killed"]);
});

describe("the Gateway's address", () => {
  const home = parseSettings(exampleText("home"));
  const node = home.nodes[0]?.name ?? "";
  const lease = (service: string, holderIdentity: string, time = "12:00") => ({
    metadata: { name: `cilium-l2announce-${service}` },
    spec: { holderIdentity, renewTime: `2026-01-01T${time}:00.000000Z` },
  });
  const [current, earlier] = ["gateway.cilium-gateway-shared", "gateway-cilium-gateway-shared"];
  const findingsWith = async (...items: readonly Json[]) =>
    gateway.run({
      ...common,
      sandbox: await sandboxOn((call) =>
        call.path.endsWith("/kube-system/leases") ? { items } : {},
      ),
      settings: { ...home, gateway: { ...home.gateway, address: "192.168.1.80" } },
      probes: () => Promise.resolve({ running: [], failures: [notChecked(node, "", "")] }),
    });

  it.each([current, earlier])("is tested on the holder of the lease for %s", async (name) => {
    expect(await findingsWith(lease(name, node))).toMatchObject([{ subject: node }]);
  });

  it("is reported if its lease is released, and only another Service has a holder", async () => {
    expect(await findingsWith(lease(current, ""), lease("mail.mail", node))).toMatchObject([
      { outcome: "problem", seen: "no node announces 192.168.1.80" },
    ]);
  });

  it("belongs to the newest lease after an upgrade of Cilium", () => {
    expect(announcingNode([lease(earlier, "old", "09:00"), lease(current, "new")])).toBe("new");
  });
});

describe("hybrid up", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "verify-"));
  afterAll(() => {
    rmSync(directory, { recursive: true });
  });

  const offer = async (answer: boolean | undefined): Promise<string> => {
    const machine = fakeMachine({
      input: answer ? "yes\n" : "no\n",
      isTerminal: answer !== undefined,
    });
    await offerVerification(upContext({ directory, stack: "mine", settings }, machine));
    return machine.printed.output;
  };

  it("prints the command without a terminal and after 'no', and starts it after 'yes'", async () => {
    expect(await offer(undefined)).toContain("hybrid verify --stack mine");
    expect(await offer(false)).toContain("hybrid verify --stack mine");
    await expect(offer(true)).rejects.toThrow("pulumi is not installed");
  });

  it("offers it until a deployment was complete", () => {
    const resources = [{ urn: "a", type: "kubernetes:gateway.networking.k8s.io/v1:Gateway" }];
    expect(isFirstDeployment(directory, { deployment: { resources } })).toBe(true);
    writeFileSync(path.join(directory, "kubeconfig"), "");
    expect(isFirstDeployment(directory, { deployment: { resources: [] } })).toBe(true);
    expect(isFirstDeployment(directory, { deployment: { resources } })).toBe(false);
    const failedAt = (modified: string) => ({
      deployment: {
        resources: [
          ...resources,
          { urn: "b", type: "b", initErrors: ["cancelled"], created: "1", modified },
        ],
      },
    });
    expect(isFirstDeployment(directory, failedAt("1"))).toBe(true);
    expect(isFirstDeployment(directory, failedAt("2"))).toBe(false);
  });
});
