import { newestTalos, previousTalos } from "../../../catalog/talosVersions";
import { prodNodes } from "../../support/settings";
import { closeFakeNodes, controlPlane, FakeNodes, worker } from "../maintenance/fakeNodes";

afterEach(closeFakeNodes);

const newer = { cluster: { talosVersion: "v1.13.9" } };
const journal = "/api/v1/namespaces/kube-system/configmaps/hybrid-upgrade";

describe("hybrid upgrade", () => {
  it("names its cluster, saves etcd, and upgrades the worker before the control plane", async () => {
    const fake = await FakeNodes.start(newer);
    const { code, stdout, stderr, output } = await fake.hybrid("upgrade", { input: "yes\n" });
    expect(stderr).toMatch(/^using the cluster of the stack main at https:/m);
    expect(output.indexOf("using the cluster")).toBeLessThan(output.indexOf("Upgrade main to"));
    const step = "drain record upgrade drain reboot uncordon";
    expect(fake.actions.join(" ")).toBe(`image image etcd ${step} ${step} deploy`);
    expect(stdout).toMatch(/\[1\/3\] worker: Talos.*\[2\/3\] cp: Talos.*runs Talos v1.13.9/s);
    expect(fake.cluster.objects.has(journal)).toBe(false);
    expect(code).toBe(0);
  });

  it("refuses a GPU node without --gpu, and names its risk before the question", async () => {
    const gpuNode = { ...prodNodes.homeGpu0, name: "gpu" };
    const fake = await FakeNodes.start(newer, [controlPlane, worker, gpuNode]);
    expect((await fake.hybrid("upgrade --yes")).stderr).toMatch(/gpu: its GPU may hang.* --gpu/);
    const { output } = await fake.hybrid("upgrade --gpu", { input: "no\n" });
    expect(output).toMatch(/gpu: its GPU may hang.*Upgrade main to/s);
    expect(fake.actions).toEqual([]);
  });

  it.each([
    ["v1.13.0", true],
    ["v1.13.1", false],
  ])("with a control plane on %s, refuses Talos 1.14 for etcd: %s", async (version, isRefused) => {
    const fake = await FakeNodes.start({ cluster: { talosVersion: newestTalos } });
    const machine = fake.machine(controlPlane.name);
    machine.running = { ...machine.running, version };
    fake.report(controlPlane.name);
    const { stderr } = await fake.hybrid("upgrade", { input: "no\n" });
    expect(stderr).toContain(isRefused ? `Fix: set it to ${previousTalos} first` : "Not confirmed");
  });

  it("changes nothing without a yes", async () => {
    const fake = await FakeNodes.start(newer);
    const { code, stderr } = await fake.hybrid("upgrade", { input: "no\n" });
    expect(stderr).toContain("Not confirmed; nothing was changed");
    expect([code, fake.actions, fake.cluster.changes]).toEqual([1, [], []]);
  });

  it("has nothing to do for the deployed versions", async () => {
    const fake = await FakeNodes.start();
    const { code, stdout } = await fake.hybrid("upgrade");
    expect(stdout).toContain("Nothing to upgrade");
    expect([code, fake.actions]).toEqual([0, []]);
  });

  it("keeps its journal after a failed step, until it is abandoned", async () => {
    const fake = await FakeNodes.start(newer);
    fake.failing = "upgrade";
    const { code, stderr } = await fake.hybrid("upgrade --yes");
    expect(stderr).toMatch(/worker: Talos .* failed: .*disk error.*To roll worker back/s);
    expect([code, fake.cluster.objects.has(journal)]).toEqual([1, true]);
    expect((await fake.hybrid("upgrade --abandon")).stdout).toContain("is abandoned");
    expect([fake.actions.at(-1), fake.cluster.objects.has(journal)]).toEqual(["uncordon", false]);
  });
});
