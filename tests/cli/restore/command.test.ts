import { existsSync } from "node:fs";
import path from "node:path";
import { writeJournal } from "../../../cli/backups/loss/journal";
import { type Recovery } from "../../../cli/backups/loss/record";
import { journalName, recordName, unjoinedNodes } from "../../../config/run/restoreRun";
import { objectAt } from "../../../base/json";
import type { FakeProgram } from "../../support/runHybrid";
import { homeNode } from "../../support/settings";
import { databasePod, databasePodPath } from "../../support/lostDatabase";
import { closeFakeNodes, FakeNodes, worker } from "../maintenance/fakeNodes";

let fake: FakeNodes;

const record = `/api/v1/namespaces/kube-system/configmaps/${recordName}`;
const recovery: Recovery = {
  id: "1",
  isNewCluster: false,
  volumes: [],
  stores: [],
  waiting: [],
  namespaces: [],
  claims: [],
  databases: [],
  adopted: [],
  leftOut: [],
  withSurvivors: [],
  optedIn: [],
  withoutBackup: [],
};

const isUnfinished = (): boolean => existsSync(path.join(fake.directory, journalName("main")));

/** Nothing listens at the address of Proxmox VE. */
const restore = (words = "", input = "") =>
  fake.hybrid(`restore ${words}`.trim(), {
    input,
    onPause: fake.cluster.onPause,
    env: { PULUMI_BACKEND_URL: `file://${fake.directory}` },
  });

const gpu = {
  pciPath: "0000:01:00",
  deviceId: "10de:2b85",
  subsystemId: "1043:8a30",
  iommuGroup: 14,
};
const gpuWorker = homeNode({ name: "gpu", address: "10.2.1.3", vmId: 2_103, localPathGiB: 0, gpu });

beforeEach(async () => {
  const sites = { vps: undefined, home: { proxmox: { endpoint: "https://127.0.0.1:1/" } } };
  const place = { address: "10.2.1.1", vmId: 2_101 };
  const first = homeNode({ name: "cp", role: "controlplane", ...place });
  fake = await FakeNodes.start({ sites, gateway: undefined }, [first, worker, gpuWorker]);
});

afterEach(closeFakeNodes);

describe("hybrid restore", () => {
  it.each([
    ["--proxmox-insecure", "without --lost home"],
    ["--into main", "expected another stack than the old one"],
    ["--into larger", "Pulumi.larger.yaml does not exist"],
  ])("refuses %s", async (words, reason) => {
    const { code, stderr } = await restore(words);
    expect(stderr).toContain(reason);
    expect(code).toBe(2);
  });

  it("looks at the certificate of Proxmox for --proxmox-fingerprint, also without --lost", async () => {
    const { code, stderr } = await restore("--proxmox-fingerprint AB:CD");
    expect([code, stderr]).toEqual([1, expect.stringContaining("127.0.0.1:1 does not respond")]);
  });

  it("takes a silent vendor for no loss, and changes nothing", async () => {
    const { code, stdout, output } = await restore();
    expect(output).toContain("No loss is confirmed");
    expect(stdout).toContain("the cluster was not changed");
    expect([code, fake.actions, fake.cluster.changes, isUnfinished()]).toEqual([3, [], [], false]);
  });

  describe("with an unfinished plan", () => {
    beforeEach(() => {
      const journal = { recovery, isNewCluster: false, lostNodes: [], lostResources: [] };
      writeJournal({ directory: fake.directory, stack: "main" }, journal);
    });

    it("continues only after a yes", async () => {
      const { code, stderr } = await restore("", "no\n");
      expect(stderr).toContain("not confirmed: the cluster was not changed");
      expect([code, fake.actions, fake.cluster.changes, isUnfinished()]).toEqual([1, [], [], true]);
    });

    it("names its cluster, and ends although the connection is cut twice for a minute", async () => {
      let cuts = 0;
      const isHeld = (): boolean => "claims" in objectAt(fake.cluster.objects.get(record), "data");
      // During a request, and before the first request with new credentials.
      fake.cluster.afterChange = () => {
        if (cuts === 0 && isHeld() && ++cuts) fake.cluster.cut(60);
      };
      const pulumi = fake.programs["pulumi"] as Exclude<FakeProgram, "real">;
      fake.programs["pulumi"] = (args, options) => {
        if (cuts === 1 && ++cuts) fake.cluster.cut(60);
        return pulumi(args, options);
      };
      const { output, stderr } = await restore("--yes");
      expect(stderr).toMatch(/^using the cluster of the stack main at https:/);
      expect(output).toMatch(/(waiting for the Kubernetes API.*){2}main: restored/s);
      expect(fake.cluster.objects.get(record)).toMatchObject({ data: { end: "" } });
      expect([fake.actions, isUnfinished()]).toEqual([["deploy"], false]);
    });

    it.each(["upgrade --yes", "replace-node worker --yes"])("keeps '%s' away", async (line) => {
      expect((await fake.hybrid(line)).stderr).toContain("its restore has not ended");
    });
  });

  describe("with a new cluster that a survivor has not joined", () => {
    const gpuNode = `/api/v1/nodes/${gpuWorker.name}`;
    const hasEnded = (): boolean => "end" in objectAt(fake.cluster.objects.get(record), "data");

    beforeEach(() => {
      const plan = { recovery: { ...recovery, isNewCluster: true }, isNewCluster: true };
      const journal = { ...plan, lostNodes: ["cp"], lostResources: [] };
      writeJournal({ directory: fake.directory, stack: "main" }, journal);
      fake.cluster.objects.delete(gpuNode);
    });

    it("names the risk of its GPU before the question, and restarts it only after a yes", async () => {
      const { output } = await restore("", "no\n");
      expect(output).toMatch(/gpu: its GPU may hang after a reboot.*Continue the restore/s);
      expect(fake.actions).toEqual([]);
      expect((await restore("--yes")).output).toContain("main: restored");
      expect([fake.actions, hasEnded()]).toEqual([["reboot", "deploy"], true]);
    });

    it("names a database on no volume before the question, and needs no dump", async () => {
      fake.cluster.set(databasePodPath, databasePod("worker"));
      const { output } = await restore("--yes");
      expect(output).toMatch(/of 'db' .* is on no volume.*Continue the restore.*main: restored/s);
    });

    it("takes its silence for usual while no control plane runs, and still names the GPU", async () => {
      await fake.machine(gpuWorker.name).talosApi?.close();
      fake.cluster.cut(3_600);
      const { output } = await restore("", "no\n");
      expect(output).toMatch(/gpu: no response, which is usual.*its GPU may hang.*Continue/s);
      expect(output).not.toContain("Fix: restart it");
    });

    it("deploys without one that does not respond, and does not end", async () => {
      await fake.machine(gpuWorker.name).talosApi?.close();
      const pulumi = fake.programs["pulumi"] as Exclude<FakeProgram, "real">;
      const unjoined: (readonly string[])[] = [];
      fake.programs["pulumi"] = (args, options) => {
        if (args[0] === "up") unjoined.push(unjoinedNodes());
        return pulumi(args, options);
      };
      const { code, output } = await restore("--yes");
      expect(output).toMatch(/has not ended.*gpu: does not respond\n +Fix: restart it/s);
      expect([code, fake.actions, unjoined]).toEqual([1, ["deploy"], [["gpu"]]]);
      expect([hasEnded(), isUnfinished()]).toEqual([false, true]);
    });

    it("goes on if it hangs in its restart, and ends in a later run", async () => {
      const talosctl = fake.programs["talosctl"] as Exclude<FakeProgram, "real">;
      fake.programs["talosctl"] = async (args, options) => {
        const result = await talosctl(args, options);
        fake.cluster.objects.delete(gpuNode);
        return result;
      };
      const { code, output } = await restore("--yes");
      expect(output).toContain("gpu: has not joined the cluster after its restart");
      expect([code, fake.actions, hasEnded()]).toEqual([1, ["reboot", "deploy"], false]);
      fake.report(gpuWorker.name);
      expect((await restore("--yes")).output).toContain("main: restored");
    });

    it("deploys nothing without the only node of the operators", async () => {
      fake.cluster.objects.delete(`/api/v1/nodes/${worker.name}`);
      await fake.machine(worker.name).talosApi?.close();
      const { stderr } = await restore("--yes");
      expect(stderr).toContain(
        "worker: does not respond, and the platform, which all applications",
      );
      expect(fake.actions).not.toContain("deploy");
    });
  });
});
