import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { StackContext } from "../../cli/stack/context";
import { openContext } from "../../cli/stack/openContext";
import { kubeconfigOf } from "../../components/shared/certificates/kubeconfig";
import { ApiError, UnreachableError } from "../../components/shared/kubernetes/connection";
import { clusterMarkPath } from "../../config/names/clusterMark";
import { fieldManager } from "../../base/kubernetes/fieldManager";
import { closeFakes, deployedProject, FakeCluster } from "../support/fakeCluster";
import { stateText } from "../support/fakePulumi";
import { type FakeMachine, fakeMachine } from "../support/runHybrid";

const controlPlanes = ["talos-vps-cp-0", "talos-vps-cp-1", "talos-pve-cp-0"];
const jobs = "/apis/batch/v1/namespaces/wiki/jobs";

let fake: FakeCluster;
let machine: FakeMachine;
let context: StackContext;
const cleanUps: (() => void)[] = [];
const end = (): void => {
  for (const cleanUp of cleanUps.splice(0)) cleanUp();
};
const urlOf = (index: number): string => `https://${fake.controlPlanes[index]?.address ?? ""}:6443`;

beforeEach(async () => {
  delete process.env["KUBECONFIG"];
  fake = await FakeCluster.start({ controlPlanes });
  machine = fakeMachine({
    onPause: fake.onPause,
    programs: { kubectl: () => ({}), pulumi: () => ({ stdout: stateText(fake.resources) }) },
  });
  const interruption = new AbortController().signal;
  const place = { directory: deployedProject(fake), stack: "main", interruption };
  context = openContext({ ...place, atEnd: (cleanUp) => cleanUps.push(cleanUp) }, machine);
});
afterEach(() => {
  delete process.env["KUBECONFIG"];
  end();
  closeFakes();
});

describe("the way to the cluster", () => {
  it("names the cluster once, before the first write", async () => {
    await context.cluster.list("/api/v1/nodes");
    await context.cluster.kubectl(["get", "pods"], { readsOnly: true });
    expect(machine.printed.output).toBe("");
    const seen: string[] = [];
    fake.afterChange = () => seen.push(machine.printed.stderr);
    await context.cluster.create(jobs, { metadata: { generateName: "a-" } });
    await context.cluster.create(jobs, { metadata: { generateName: "a-" } });
    const line = `using the cluster of the stack main at ${urlOf(0)}\n`;
    expect(seen).toEqual([line, line]);
  });

  it("changes the API server for requests and for kubectl, without a pause", async () => {
    fake.down.add(0);
    expect(await context.cluster.list("/api/v1/nodes")).toHaveLength(3);
    fake.down.clear();
    fake.down.add(1).add(2);
    await context.cluster.kubectl(["exec", "wiki", "--", "ls"]);
    expect(machine.calls).toEqual([`kubectl exec wiki --server=${urlOf(0)} -- ls`]);
    expect(machine.clock.milliseconds()).toBe(0);
  });

  it("repeats the tls-server-name, which kubectl drops for --server", async () => {
    const text = fake.kubeconfig.replace(
      /^( +)server: /m,
      "$1tls-server-name: kubernetes\n$1insecure-skip-tls-verify: true\n$&",
    );
    writeFileSync(`${context.directory}/kubeconfig`, text);
    rmSync(`${context.directory}/keys`, { recursive: true });
    await context.cluster.kubectl(["get", "pods"]);
    expect(machine.calls).toEqual([
      `kubectl get pods --server=${urlOf(0)} --tls-server-name=kubernetes`,
    ]);
  });

  it("creates with the field manager by which the admission policies know the commands", async () => {
    const managers: unknown[] = [];
    fake.afterChange = ({ query }) => managers.push(query["fieldManager"]);
    await context.cluster.create(jobs, { metadata: { name: "restore" } });
    expect(managers).toEqual([fieldManager]);
  });

  it("leaves an API server that has lost its etcd", async () => {
    await context.cluster.server();
    fake.answer = ({ server }) => {
      if (server === 0) throw new ApiError(500, "", "etcdserver: no leader");
      return undefined;
    };
    expect(await context.cluster.list("/api/v1/nodes")).toHaveLength(3);
  });

  it("has the hint at new credentials in the fix of its error", async () => {
    fake.down.add(0).add(1).add(2);
    await expect(context.cluster.list(jobs)).rejects.toMatchObject({
      fix: expect.stringMatching(/hybrid credentials --stack main$/) as string,
    });
  });

  it("fails at once if the cluster is down from the start, and tries again at the next request", async () => {
    fake.down.add(0).add(1).add(2);
    await expect(context.cluster.list(jobs)).rejects.toThrow(
      /does not respond.*built anew or has moved: hybrid credentials --stack main$/,
    );
    expect(machine.clock.milliseconds()).toBe(0);
    fake.down.clear();
    expect(await context.cluster.list(jobs)).toEqual([]);
  });

  it("outlasts a cut of a minute with progress, and gives up after five", async () => {
    await context.cluster.server();
    fake.cut(60);
    await expect(context.cluster.impatient.list(jobs)).rejects.toThrow(UnreachableError);
    expect(await context.cluster.list(jobs)).toEqual([]);
    expect(machine.printed.stderr).toContain("waiting for the Kubernetes API, 30 s");
    fake.cut(Infinity);
    await expect(context.cluster.list(jobs)).rejects.toThrow(UnreachableError);
    expect(machine.clock.milliseconds()).toBe(362_000);
  });

  it("does not wait for a request to which a working API server stays silent", async () => {
    fake.answer = ({ path }) => (path.endsWith("/log") ? new Promise(() => undefined) : undefined);
    const log = context.cluster.askText({ method: "GET", path: `${jobs}/a/log`, seconds: 0.05 });
    await expect(log).rejects.toThrow("no response within");
    expect(machine.clock.milliseconds()).toBe(0);
  });

  it("logs in once for all API servers of a login's kubeconfig", async () => {
    const file = (name: string): string => `${context.directory}/${name}`;
    const script = `echo >>${file("logins")}; echo '{"status": {"token": "t"}}'`;
    const exec = {
      apiVersion: "client.authentication.k8s.io/v1",
      command: "sh",
      args: ["-c", script],
    };
    const user = { name: "login", user: { exec } };
    writeFileSync(
      file("login"),
      kubeconfigOf("login", fake.controlPlanes, fake.secrets.certs.k8s.cert, user),
    );
    process.env["KUBECONFIG"] = file("login");
    fake.down.add(0).add(1);
    expect(await context.cluster.server()).toBe(urlOf(2));
    expect(readFileSync(file("logins"), "utf8")).toBe("\n");
  });

  it.each([401, 403])("ends at once after %i", async (status) => {
    await context.cluster.server();
    fake.requests.length = 0;
    fake.answer = () => {
      throw new ApiError(status, "", "no");
    };
    await expect(context.cluster.list(jobs)).rejects.toMatchObject({ status });
    expect(fake.requests).toHaveLength(1);
  });

  it.each([true, false])("creates and deletes once if the request was done: %s", async (isDone) => {
    fake.dropOnce(({ method }) => method === "POST", { isDone });
    fake.dropOnce(({ method }) => method === "DELETE", { isDone });
    const job = await context.cluster.create(jobs, { metadata: { name: "restore" } });
    expect(job).toEqual(fake.objects.get(`${jobs}/restore`));
    await context.cluster.ask({ method: "DELETE", path: `${jobs}/restore` });
    expect(fake.changes).toEqual(["POST jobs/restore", "DELETE jobs/restore"]);
  });

  it("does not take another's object for its own after a repeat", async () => {
    fake.set(`${jobs}/restore`, {});
    fake.dropOnce(({ method }) => method === "POST");
    const created = context.cluster.create(jobs, { metadata: { name: "restore" } });
    await expect(created).rejects.toMatchObject({ status: 409 });
  });

  it("sends a plain POST only once", async () => {
    fake.dropOnce(({ method }) => method === "POST", { isDone: true });
    const body = { metadata: { generateName: "a-" } };
    const sent = context.cluster.ask({ method: "POST", path: jobs, body });
    await expect(sent).rejects.toThrow(UnreachableError);
    expect(fake.changes).toHaveLength(1);
  });

  it("gives an administrator from the state, whose files end with the command", async () => {
    fake.down.add(0).add(1);
    fake.objects.delete(clusterMarkPath);
    const administrator = await context.administrator();
    expect(await administrator.cluster.server()).toBe(urlOf(2));
    expect(await context.administrator()).toBe(administrator);
    const files = Object.values(administrator.credentialFiles);
    expect(files.map(existsSync)).toEqual([true, true]);
    end();
    expect(files.map(existsSync)).toEqual([false, false]);
  });
});
