import type { BootState } from "../../../components/talosNode/gate/bootState";
import { newestTalos } from "../../../catalog/talosVersions";
import { nothingWaits } from "../../support/runHybrid";
import { prodNodes } from "../../support/settings";
import { closeFakeNodes, controlPlane, FakeNodes, worker } from "../maintenance/fakeNodes";

afterEach(closeFakeNodes);

const journal = "/api/v1/namespaces/kube-system/configmaps/hybrid-upgrade";
const file = { waiting: ["the file /var/a"] };

/** The named nodes report this state until their next boot. */
const until = (fake: FakeNodes, names: readonly string[], state: Partial<BootState>) => ({
  bootState: (address: string): BootState => {
    const { name, boot } = fake.machine(address);
    return { ...nothingWaits, ...(names.includes(name) && boot === 1 && state) };
  },
});

it("deploys, and then drains and reboots the worker before the control plane", async () => {
  const fake = await FakeNodes.start();
  const { code, stdout } = await fake.hybrid("upgrade --yes", until(fake, ["cp", "worker"], file));
  const step = "drain record reboot uncordon";
  expect(fake.actions.join(" ")).toBe(`etcd deploy ${step} ${step}`);
  expect(stdout).toMatch(
    /\[2\/3\] worker: reboot for the file \/var\/a.*\[3\/3\] cp: .*control planes ready/s,
  );
  expect([code, fake.cluster.objects.has(journal)]).toEqual([0, false]);
});

it("reboots no other node, and none twice for a new Talos", async () => {
  const fake = await FakeNodes.start();
  await fake.hybrid("upgrade --yes", until(fake, ["worker"], file));
  expect(["cp", "worker"].map((name) => fake.machine(name).boot)).toEqual([1, 2]);

  const newer = await FakeNodes.start({ cluster: { talosVersion: "v1.13.9" } });
  const { stdout } = await newer.hybrid("upgrade --yes", until(newer, ["worker"], file));
  expect([stdout.includes("/var/a"), newer.machine("worker").boot]).toEqual([false, 2]);
});

it("continues a failed reboot, whose node is cordoned", async () => {
  const fake = await FakeNodes.start();
  const waits = until(fake, ["worker"], file);
  fake.failing = "reboot";
  expect((await fake.hybrid("upgrade --yes", waits)).stderr).toContain("worker: reboot for");
  fake.failing = "";
  fake.actions.length = 0;
  // The fake cluster numbers no versions, and a claim needs one.
  fake.cluster.set(journal, {
    ...fake.cluster.objects.get(journal),
    metadata: { resourceVersion: "1" },
  });
  const { code, stderr } = await fake.hybrid("upgrade --yes", waits);
  expect(code === 0 || stderr).toBe(true);
  expect(fake.actions.filter((action) => action !== "record").join(" ")).toBe(
    "drain reboot uncordon deploy",
  );
});

it("reboots a GPU node only with --gpu", async () => {
  const fake = await FakeNodes.start({}, [
    controlPlane,
    worker,
    { ...prodNodes.homeGpu0, name: "gpu" },
  ]);
  const { stderr } = await fake.hybrid("upgrade --yes", until(fake, ["gpu"], file));
  expect([stderr, fake.actions]).toEqual([
    expect.stringMatching(/gpu: its GPU may hang.* --gpu/),
    [],
  ]);
});

it.each([
  [{ failingFiles: ["/etc/site.conf"] }, "the file /etc/site.conf"],
  [
    { etcdFlags: ["experimental-corrupt-check-time"] },
    "etcd's flag experimental-corrupt-check-time",
  ],
])("does not reboot a node whose deployed machine config has %j", async (state, fault) => {
  const fake = await FakeNodes.start({ cluster: { talosVersion: newestTalos } });
  const { stderr } = await fake.hybrid("upgrade --yes", until(fake, ["cp"], state));
  expect(stderr).toContain(`cp: its next boot would fail at ${fault}`);
  expect(fake.actions).toEqual([]);
});

it("does not deploy a patch with which a node cannot boot, although it is a finding", async () => {
  const patch = { machine: { files: [{ path: "/etc/site.conf", op: "create" }] } };
  const fake = await FakeNodes.start({ talosPatches: { all: [patch] } });
  const { stderr } = await fake.hybrid("upgrade --yes", until(fake, ["worker"], file));
  expect([stderr, fake.actions]).toEqual([expect.stringMatching(/is refused:.*site\.conf/s), []]);
});

it("does not take a silent node for one without a waiting change", async () => {
  const fake = await FakeNodes.start();
  const { code, stderr } = await fake.hybrid("upgrade", {
    bootState: () => ({ cause: "no response" }),
  });
  expect([code, stderr]).toEqual([1, expect.stringContaining("does not tell what waits")]);
});

it("fails if a change still waits after the reboot", async () => {
  const fake = await FakeNodes.start();
  const { code, stderr } = await fake.hybrid("upgrade --yes", {
    bootState: () => ({ ...nothingWaits, ...file }),
  });
  expect([code, stderr]).toEqual([1, expect.stringMatching(/not in effect:\s+worker: the file/)]);
});
