import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { Connection } from "../../../components/shared/kubernetes/connection";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../../base/json";
import type { DesiredCluster } from "../../../simulation/desiredLab";
import { ApiClient as PathClient } from "../../controlPlane/apiClient";
import { ControlPlane } from "../../controlPlane/controlPlane";
import { programNames } from "../../controlPlane/programs";
import { ApiClient } from "../../kubernetes/apiClient";
import { type ApiObject, conditionsOf, isReady } from "../../kubernetes/apiObject";
import { untilReady } from "../../kubernetes/readiness";
import {
  TestLab,
  describeWithControlPlane,
  loopback,
  newCluster,
  simulatedNode,
  until,
} from "./testLab";

const lab = new TestLab();
const [first, second] = [loopback(1), loopback(2)];
let client: ApiClient;
let cluster: DesiredCluster;

const kubeconfig = (): string => readFileSync(lab.status?.adminKubeconfig ?? "", "utf8");

/** Connects to the API server at the address of a node, with its certificate checked. */
async function readyz(address: string, text = kubeconfig()): Promise<string> {
  const connection = Connection.fromKubeconfig(text.replace(/127\.0\.0\.1:\d+/, `${address}:6443`));
  return connection.askText({ method: "GET", path: "/readyz" }).finally(() => {
    connection.close();
  });
}

const template = (app: string, spec: JsonObject = {}): JsonObject => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name: "main", image: "registry.example/main:1" }], ...spec },
});

const create = (object: ApiObject): Promise<ApiObject> => client.apply(object, { manager: "test" });

const deploy = (app: string, replicas: number): Promise<ApiObject> =>
  create({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: app },
    spec: { replicas, selector: { matchLabels: { app } }, template: template(app) },
  });

/** Waits for the given number of ready pods of an application, and returns their nodes. */
const nodesOf = (app: string, count: number): Promise<readonly string[]> =>
  until(`${count} pods of ${app}`, async () => {
    const pods = await client.list("v1", "Pod", { labelSelector: `app=${app}` });
    const ready = pods.filter((pod) => isReady(pod) && !("deletionTimestamp" in pod.metadata));
    return ready.length === count ? ready.map((pod) => textAt(pod, "spec", "nodeName")) : undefined;
  });

const node = async (name: string): Promise<ApiObject> => {
  const found = await client.get({ apiVersion: "v1", kind: "Node", name });
  if (found === undefined) throw new Error(`there is no node ${name}`);
  return found;
};

const readiness = async (name: string): Promise<string | undefined> =>
  conditionsOf(await node(name)).find(({ type }) => type === "Ready")?.status;

const hasReadiness = (name: string, status: string): Promise<true> =>
  until(`${name} is ${status}`, async () =>
    (await readiness(name)) === status ? true : undefined,
  );

describeWithControlPlane("the control plane of the lab", () => {
  beforeAll(async () => {
    cluster = newCluster();
    const nodes = ["a", "b", "c"].map((name) => simulatedNode(name));
    lab.setDesired({ cluster, apiAddresses: [first], nodes });
    lab.start();
    await lab.phase("ready");
    client = ApiClient.fromKubeconfig(kubeconfig());
    for (const { name } of nodes) await hasReadiness(name, "True");
  });
  afterEach(() => {
    lab.readError = undefined;
  });

  afterAll(async () => {
    client.close();
    await lab.stop();
    lab.remove();
  });

  it("answers at the address of each control plane, also of one that joins later", async () => {
    expect(await until("an answer", () => readyz(first))).toBe("ok");
    await expect(readyz(second)).rejects.toThrow("ECONNREFUSED");
    lab.setDesired({ ...lab.desired, apiAddresses: [first, second] });
    expect(await until("an answer", () => readyz(second))).toBe("ok");
  });

  it("reports an address that another process uses, and takes it once it is free", async () => {
    const address = loopback(3);
    const other = createServer().listen(6443, address);
    await once(other, "listening");
    lab.setDesired({ ...lab.desired, apiAddresses: [first, second, address] });
    await until("the problem", () =>
      Promise.resolve(lab.status?.problems.find((problem) => problem.includes("EADDRINUSE"))),
    );
    other.close();
    expect(await until("an answer", () => readyz(address))).toBe("ok");
  });

  it("listens on loopback addresses only, and rejects unauthenticated requests", async () => {
    const pids = [process.pid, ...(lab.status?.processes ?? []).map(({ pid }) => pid)];
    const sockets = spawnSync("ss", ["-Hltnp"], { encoding: "utf8" }).stdout.split("\n");
    const own = sockets.filter((line) => pids.some((pid) => line.includes(`pid=${pid ?? ""},`)));
    const addresses = own.map((line) => line.split(/\s+/)[3] ?? "");
    expect(addresses).toContain(`${first}:6443`);
    expect(addresses.filter((address) => !address.startsWith("127."))).toEqual([]);
    const anonymous = new PathClient(kubeconfig().replace(/"client-[^,}]+,?/g, ""));
    await expect(anonymous.request("GET", "/api")).rejects.toThrow("Unauthorized");
    anonymous.close();
  });

  it("runs Deployments and Jobs, and deletes pods", async () => {
    await deploy("web", 3);
    await nodesOf("web", 3);
    const spec = { template: template("once", { restartPolicy: "Never" }) };
    const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "once" }, spec };
    await create(job);
    await until("the Job", async () => {
      const found = await client.get({ apiVersion: "batch/v1", kind: "Job", name: "once" });
      return valueAt(found, "status", "succeeded");
    });
    await client.delete({ apiVersion: "batch/v1", kind: "Job", name: "once" });
    await until("no pod", async () => {
      const pods = await client.list("v1", "Pod", { labelSelector: "app=once" });
      return pods.length === 0 ? true : undefined;
    });
  });

  it("watches the endpoints of a Service until a pod is ready", async () => {
    const service = await create({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "late" },
      spec: { selector: { app: "late" }, ports: [{ port: 80 }] },
    });
    const watches = jest.spyOn(client, "awaitMatch");
    const reads = jest.spyOn(client, "get");
    await expect(untilReady(client, service, { timeoutSeconds: 2 })).rejects.toThrow("a ready pod");
    // One read after each watch, which lasts a second.
    expect(reads.mock.calls.length).toBeLessThanOrEqual(4);
    reads.mockRestore();
    await Promise.all([untilReady(client, service), deploy("late", 1)]);
    const [[apiVersion, kind, filter, matches]] = watches.mock.calls as [
      Parameters<ApiClient["awaitMatch"]>,
    ];
    watches.mockRestore();
    const matcher = jest.fn(matches);
    await until("an event that ends the same watch", async () => {
      await client.awaitMatch(apiVersion, kind, filter, matcher);
      return matcher.mock.results.find(({ value }) => value === true);
    });
  });

  it("enforces Pod Security and encrypts Secrets, as Talos configures it", async () => {
    const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "root" } };
    const spec = { hostNetwork: true, containers: [{ name: "main", image: "example/main:1" }] };
    await expect(create({ ...pod, spec })).rejects.toThrow('violates PodSecurity "baseline');
    const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "hidden-secret" } };
    await create({ ...secret, stringData: { value: "a-value-that-must-not-be-found" } });
    const grep = (text: string): number | null =>
      spawnSync("grep", ["-rqa", "--", text, lab.directory]).status;
    expect([grep("a-value-that-must-not-be-found"), grep("hidden-secret")]).toEqual([1, 0]);
  });

  it("moves pods away from a node that is down", async () => {
    lab.change("c", { isAlive: false });
    await hasReadiness("c", "Unknown");
    await until("three pods on the other nodes", async () =>
      (await nodesOf("web", 3)).includes("c") ? undefined : true,
    );
    lab.change("c", { isAlive: true });
    await hasReadiness("c", "True");
  });

  it("follows the machine config of a node, and keeps the labels of others", async () => {
    const taints = [{ key: "nvidia.com/gpu", effect: "NoSchedule" }] as const;
    const capacity = { cpu: 8, memoryMiB: 32_768, pods: 110, extended: { "nvidia.com/gpu": 1 } };
    lab.change("b", { labels: { gpu: "yes" }, taints, capacity, providerID: "proxmox://home/102" });
    const changed = await until("the GPU", async () => {
      const found = await node("b");
      const isDone = textAt(found, "status", "capacity", "nvidia.com/gpu") === "1";
      return isDone ? found : undefined;
    });
    expect(textAt(changed, "metadata", "labels", "gpu")).toBe("yes");
    expect(objectsAt(changed, "spec", "taints")).toEqual(taints);
    expect(textAt(changed, "spec", "providerID")).toBe("proxmox://home/102");
    const reference = { apiVersion: "v1", kind: "Node", name: "b" };
    await client.patch(reference, { metadata: { labels: { other: "stays" } } });
    lab.change("b", simulatedNode("b"));
    const restored = await until("no GPU", async () => {
      const found = await node("b");
      const isDone = valueAt(found, "status", "capacity", "nvidia.com/gpu") === undefined;
      return isDone ? found : undefined;
    });
    expect(objectAt(restored, "metadata", "labels")).toMatchObject({ other: "stays" });
    expect(objectAt(restored, "metadata", "labels")).not.toHaveProperty("gpu");
    expect(objectsAt(restored, "spec", "taints")).toEqual([]);
    lab.forget("b");
    await until("no node", async () =>
      (await client.get(reference)) === undefined ? true : undefined,
    );
  });

  it("renews leases while the store is locked, and applies changes afterwards", async () => {
    const lease = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      namespace: "kube-node-lease",
      name: "a",
    };
    const before = lab.status?.processes;
    const renewals = new Set<string>();
    lab.readError = Object.assign(new Error("database is locked"), { errcode: 5 });
    lab.change("a", { labels: { written: "under-lock" } });
    // One renewal may have started before the lock.
    await until("two renewals", async () => {
      renewals.add(textAt(await client.get(lease), "spec", "renewTime"));
      return renewals.size > 2 || undefined;
    });
    lab.readError = undefined;
    await until("the label", async () => valueAt(await node("a"), "metadata", "labels", "written"));
    await lab.waitUntilNoProblems();
    expect(lab.status?.processes).toEqual(before);
  });

  it.each([
    { message: "disk I/O error", errcode: 10, isReportedAfterRetries: false, phase: "failed" },
    { message: "database is locked", errcode: 5, isReportedAfterRetries: true, phase: "ready" },
  ])("reports the lasting error '$message' of the store, and keeps running", async (error) => {
    const readsBefore = lab.reads;
    const before = lab.status?.processes;
    lab.readError = Object.assign(new Error(error.message), error);
    lab.setDesired(lab.desired);
    const problem = await until("a problem", () => Promise.resolve(lab.status?.problems[0]));
    expect(problem).toContain(`cannot be read: ${error.message}. Fix: `);
    expect(lab.status?.phase).toBe(error.phase);
    expect(lab.events.filter((event) => event === problem)).toHaveLength(1);
    if (error.isReportedAfterRetries) expect(lab.reads - readsBefore).toBeGreaterThan(50);
    lab.readError = undefined;
    await lab.waitUntilNoProblems();
    expect(lab.status).toMatchObject({ phase: "ready", processes: before });
  });

  it("restarts every program that is killed", async () => {
    const pidsOf = (): readonly (number | undefined)[] =>
      (lab.status?.processes ?? []).map(({ pid }) => pid);
    const before = pidsOf();
    expect(before).toHaveLength(programNames.length);
    for (const pid of before) process.kill(pid ?? 0, "SIGKILL");
    await until("new processes", () => {
      const isNew = pidsOf().every((pid) => pid !== undefined && !before.includes(pid));
      return Promise.resolve(isNew ? true : undefined);
    });
    await until("a Deployment", () => deploy("later", 2));
    await nodesOf("later", 2);
  });

  it("stops without a majority in etcd, keeps its data, and loses them after a new bootstrap", async () => {
    const webIn = async (): Promise<boolean> => {
      await lab.phase("ready");
      const restarted = ApiClient.fromKubeconfig(kubeconfig());
      const reference = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
      return restarted
        .get(reference)
        .then((found) => found !== undefined)
        .finally(() => {
          restarted.close();
        });
    };
    const text = kubeconfig();
    lab.setDesired({ ...lab.desired, cluster: { ...cluster, etcdHasQuorum: false } });
    await lab.phase("noQuorum");
    await expect(readyz(first, text)).rejects.toThrow("ECONNREFUSED");
    lab.setDesired({ ...lab.desired, cluster });
    expect(await webIn()).toBe(true);
    lab.setDesired({ ...lab.desired, cluster: { ...cluster, bootstrapId: "another" } });
    await until("the new control plane", () =>
      Promise.resolve(lab.status?.phase === "starting" ? true : undefined),
    );
    expect(await webIn()).toBe(false);
  });

  it("becomes ready after a start that exceeded its time limit", async () => {
    const starts = jest.spyOn(ControlPlane.prototype, "becomeReady");
    starts.mockRejectedValueOnce(new Error("the API server is not ready"));
    lab.setDesired({ ...lab.desired, cluster: { ...cluster, bootstrapId: "slow" } });
    await until("a second wait", () => Promise.resolve(starts.mock.calls[1]));
    starts.mockRestore();
    await lab.phase("ready");
  });
});
