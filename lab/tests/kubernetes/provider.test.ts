import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { additionWarnings } from "../../../cli/deploy/up/additions";
import { compareWithCluster } from "../../../cli/deploy/up/unrecorded";
import { switchToRecreate } from "../../../platform/apps/components/deploymentHooks";
import { objectAt } from "../../../base/json";
import type { Item } from "../../../simulation/plugins/inventory";
import { IncompleteError } from "../../../simulation/plugins/lifecycle";
import { type Properties, secret, secretTexts } from "../../../simulation/plugins/values";
import { VendorError } from "../../../simulation/vendorError";
import { merged } from "../../../tests/support/settings";
import type { ApiObject, ObjectReference } from "../../kubernetes/apiObject";
import { until } from "../supervisor/testLab";
import { describeWithKubectl, LiveCluster } from "./liveCluster";

const cluster = new LiveCluster();
const configMapType = "kubernetes:core/v1:ConfigMap";
const deploymentType = "kubernetes:apps/v1:Deployment";
const releaseType = "kubernetes:helm.sh/v3:Release";

const create = (type: string, inputs: Properties, timeoutSeconds = 0): Promise<Item> =>
  cluster.provider().create({ type, name: "resource" }, inputs, timeoutSeconds);
const read = (item: Item): Promise<Item | undefined> =>
  cluster.provider().read({ ...item, name: "resource" }, item);
const update = (item: Item, news: Properties): Promise<Properties> =>
  cluster.provider().update({ ...item, name: "resource" }, item, news);
const remove = (item: Item): Promise<void> =>
  cluster.provider().delete({ ...item, name: "resource" }, item);

const reference = (kind: string, name: string): ObjectReference => ({
  apiVersion: kind === "Deployment" ? "apps/v1" : "v1",
  kind,
  namespace: "default",
  name,
});

const configMap = (name: string, data: Properties): Properties => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace: "default" },
  data,
});

const deployment = (name: string, node: string): Properties => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name, namespace: "default" },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: {
        nodeSelector: { "kubernetes.io/hostname": node },
        containers: [
          { name: "main", image: "none", resources: { requests: { memory: "1024Mi" } } },
        ],
      },
    },
  },
});

const changed = (inputs: Properties, change: object): Properties =>
  merged(inputs, change) as Properties;
const annotated = (inputs: Properties, annotations: Properties): Properties =>
  changed(inputs, { metadata: { annotations } });
const dataOf = async (name: string) =>
  objectAt(await cluster.client.get(reference("ConfigMap", name)), "data");

describeWithKubectl("the Kubernetes provider", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-provider-"));
  beforeAll(() => cluster.start());
  afterAll(async () => {
    await cluster.stop();
    rmSync(directory, { recursive: true });
  });

  it("creates, updates, imports and deletes an object", async () => {
    const item = await create(configMapType, configMap("one", { a: "1", b: "2" }));
    expect(item.id).toBe("default/one");
    await update(item, configMap("one", { a: "3" }));
    const found = await cluster.client.get(reference("ConfigMap", "one"));
    expect(found?.["data"]).toEqual({ a: "3" });
    const target = { type: configMapType, name: "resource", id: item.id };
    const imported = await cluster.provider().read(target);
    expect(imported?.inputs).toEqual(configMap("one", { a: "3" }));
    await remove(item);
    expect(await read(item)).toBeUndefined();
  });

  it("reports changes by others, but not another spelling of the same value", async () => {
    const spelled = await create(deploymentType, deployment("spelled", "talos-vps-cp-0"));
    expect((await read(spelled))?.inputs).toEqual(spelled.inputs);
    const changed = await create(configMapType, configMap("changed", { a: "1", b: "2" }));
    const theirs = { data: { a: "theirs", c: "more" } };
    await cluster.client.patch(reference("ConfigMap", "changed"), theirs);
    expect((await read(changed))?.inputs).toEqual(configMap("changed", { a: "theirs", b: "2" }));
  });

  it("names the manager of a field that it does not take over", async () => {
    const item = await create(configMapType, configMap("owned", { a: "1" }));
    const theirs = configMap("owned", { a: "theirs" }) as unknown as ApiObject;
    await cluster.client.apply(theirs, { manager: "somebody", takesOver: true });
    await expect(update(item, configMap("owned", { a: "2" }))).rejects.toThrow(/"somebody"/);
  });

  it("draws a field manager at each creation, so an adopted object has two", async () => {
    const inputs = configMap("twice", { a: "1", b: "1" });
    await create(configMapType, inputs);
    const item = await create(configMapType, inputs);
    const [target, news] = [{ ...item, name: "resource" }, configMap("twice", { a: "2" })];
    const conflict = /conflict with "pulumi-kubernetes-\w{8}"/;
    await expect(cluster.provider().dryRun(target, news, item)).rejects.toThrow(conflict);
    await expect(update(item, news)).rejects.toThrow(conflict);
    await cluster.provider(undefined, { enablePatchForce: "true" }).update(target, item, news);
    expect(await dataOf("twice")).toEqual({ a: "2", b: "1" });
  });

  it("releases the fields of the former manager, also for a state that stores none", async () => {
    const inputs = configMap("former", { a: "1", b: "1" });
    await cluster.client.apply(inputs as unknown as ApiObject, { manager: "pulumi-kubernetes" });
    const item = { type: configMapType, id: "default/former", inputs, outputs: inputs };
    const news = annotated(configMap("former", { a: "2" }), {
      "pulumi.com/patchFieldManager": "fixed",
    });
    await expect(update(item, news)).rejects.toThrow('conflict with "pulumi-kubernetes"');
    await update(item, annotated(news, { "pulumi.com/patchForce": "true" }));
    expect(await dataOf("former")).toEqual({ a: "2" });
  });

  it("deletes the patch of a missing object by creating it, which a required field prevents", async () => {
    const patchOf = (type: string, inputs: Properties): Item => ({
      type: `kubernetes:${type}Patch`,
      id: "default/gone",
      inputs,
      outputs: inputs,
    });
    const metadata = { name: "gone", namespace: "default" };
    await expect(remove(patchOf("apps/v1:Deployment", { metadata }))).rejects.toThrow(
      "retainOnDelete",
    );
    await remove(patchOf("core/v1:ConfigMap", { metadata }));
    expect(await cluster.client.get(reference("ConfigMap", "gone"))).toBeDefined();
    await remove(patchOf("example.org/v1:Unknown", { metadata }));
  });

  it("previews a replacement on the existing object", async () => {
    const item = await create(deploymentType, deployment("replaced", "talos-vps-cp-0"));
    const preview = (change: object): Promise<void> =>
      cluster.provider().dryRun({ ...item, name: "resource" }, changed(item.inputs, change));
    const spec = { strategy: { type: "Recreate" } };
    await expect(preview({ spec })).rejects.toThrow("rollingUpdate: Forbidden");
    await preview({ spec, metadata: { namespace: "not-yet-created" } });
    const labels = { app: "other" };
    await preview({
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels } } },
    });
  });

  it("applies Recreate over the default strategy after the program's hook", async () => {
    const item = await create(deploymentType, deployment("default", "talos-vps-cp-0"));
    const spec = { strategy: { type: "Recreate" } };
    await expect(update(item, changed(item.inputs, { spec }))).rejects.toThrow("Forbidden");
    const connection = cluster.connect();
    await switchToRecreate(connection, "default").finally(() => {
      connection.close();
    });
    expect(await update(item, changed(item.inputs, { spec }))).toMatchObject({ spec });
  });

  it("does not wait for the new pod of a Recreate Deployment", async () => {
    const spec = { strategy: { type: "Recreate" } };
    const withNode = (node: string) => changed(deployment("early", node), { spec });
    const item = await create(deploymentType, withNode("talos-vps-cp-0"));
    const target = { ...item, name: "resource" };
    await expect(
      cluster.provider().update(target, item, withNode("nowhere"), 1),
    ).resolves.toBeDefined();
  });

  it("marks the content of a Secret as secret in the state", async () => {
    const stringData = secret({ token: "s3cret" });
    const metadata = { name: "hidden", namespace: "default" };
    const inputs = { apiVersion: "v1", kind: "Secret", metadata, stringData };
    const item = await create("kubernetes:core/v1:Secret", inputs);
    const encoded = Buffer.from("s3cret").toString("base64");
    expect(secretTexts(item.outputs).toSorted()).toEqual([encoded, "s3cret"].toSorted());
    expect((await read(item))?.inputs).toEqual(inputs);
  });

  it("keeps an object that does not become ready, and reports why", async () => {
    const inputs = annotated(deployment("lost", "nowhere"), { "pulumi.com/patchForce": "true" });
    const attempt = (): Promise<Item> => create(deploymentType, inputs, 2);
    await until("the event of the scheduler", () =>
      attempt().catch((error: unknown) => /FailedScheduling/.exec(String(error)) ?? undefined),
    );
    const failed = attempt();
    await expect(failed).rejects.toThrow(
      /Deployment default\/lost: timed out after 2 s, waiting for ready pods.*FailedScheduling/s,
    );
    await expect(failed).rejects.toMatchObject({ item: { id: "default/lost" } });
  });

  it("keeps an object whose creation is cancelled", async () => {
    const run = new AbortController();
    const inputs = deployment("cancelled", "nowhere");
    const creation = cluster
      .provider(run.signal)
      .create({ type: deploymentType, name: "resource" }, inputs)
      .catch((error: unknown) => error);
    await until("the object", () => cluster.client.get(reference("Deployment", "cancelled")));
    run.abort();
    expect(await creation).toBeInstanceOf(IncompleteError);
  });

  it("forgets a cancelled update, which only the cluster then shows", async () => {
    const item = await create(deploymentType, deployment("forgotten", "talos-vps-cp-0"));
    const object = reference("Deployment", "forgotten");
    const resource = { ...item, urn: "forgotten" };
    const compare = async () => {
      const connection = cluster.connect();
      const { changed: found, deleted } = await compareWithCluster(connection, [resource]);
      connection.close();
      return [found.length, deleted.length];
    };
    await cluster.client.patch(object, { spec: { minReadySeconds: 1 } });
    expect(await compare()).toEqual([0, 0]);
    // The time of an apply has whole seconds.
    await sleep(1_000);
    const run = new AbortController();
    const change = cluster
      .provider(run.signal)
      .update({ ...item, name: "resource" }, item, deployment("forgotten", "nowhere"))
      .catch((error: unknown) => error);
    await until("the update", async () =>
      JSON.stringify(await cluster.client.get(object)).includes("nowhere") ? true : undefined,
    );
    run.abort();
    expect(await change).toBeInstanceOf(VendorError);
    expect(await compare()).toEqual([1, 0]);
    await cluster.client.delete(object, { isForced: true });
    expect(await compare()).toEqual([0, 1]);
  });

  it("refreshes the inputs without added keys and entries, and the outputs with them", async () => {
    const metadata = { name: "longer", namespace: "default", labels: { a: "1" } };
    const rule = { apiGroups: [""], resources: ["pods"], verbs: ["get"] };
    const apiVersion = "rbac.authorization.k8s.io/v1";
    const item = await create(`kubernetes:${apiVersion}:Role`, { metadata, rules: [rule] });
    await cluster.client.patch(
      { ...reference("Role", "longer"), apiVersion },
      { metadata: { labels: { b: "2" } }, rules: [{ ...rule, verbs: ["list"] }, rule] },
    );
    const refreshed = { ...item, ...(await read(item)), urn: "longer" };
    expect(refreshed.inputs).toEqual({ metadata, rules: [{ ...rule, verbs: ["list"] }] });
    expect(additionWarnings([refreshed])).toEqual([
      expect.stringMatching(
        /in rules, .* kubectl edit role.rbac.authorization.k8s.io longer -n default$/,
      ),
    ]);
  });

  it("accepts the lab's public addresses in a Service, without drift", async () => {
    const spec = { externalIPs: ["127.20.0.1"], ports: [{ port: 22 }] };
    const metadata = { name: "public", namespace: "default" };
    const item = await create("kubernetes:core/v1:Service", { metadata, spec });
    expect((await read(item))?.inputs).toMatchObject({ spec });
  });

  it("creates the namespace of a release on request", async () => {
    const chart = path.join(directory, "empty");
    mkdirSync(path.join(chart, "templates"), { recursive: true });
    writeFileSync(path.join(chart, "Chart.yaml"), "");
    await create(releaseType, { name: "own", namespace: "own", createNamespace: true, chart });
    expect(
      await cluster.client.get({ apiVersion: "v1", kind: "Namespace", name: "own" }),
    ).toBeDefined();
  });

  it("installs, upgrades and removes a release", async () => {
    const chart = path.join(directory, "chart");
    mkdirSync(path.join(chart, "templates"), { recursive: true });
    writeFileSync(path.join(chart, "Chart.yaml"), "");
    const write = (object: Properties): void => {
      writeFileSync(path.join(chart, "templates", "object.yaml"), JSON.stringify(object));
    };
    write(deployment("first", "talos-vps-cp-0"));
    const inputs = { name: "own", namespace: "default", chart, version: "1", values: {} };
    const item = await create(releaseType, inputs);
    const first = await cluster.client.get(reference("Deployment", "first"));
    expect(objectAt(first, "status")).toMatchObject({ availableReplicas: 1 });
    expect((await read(item))?.inputs).toEqual(inputs);

    write(configMap("second", {}));
    await update(item, { ...inputs, version: "2" });
    await until("the deletion of the first object", async () =>
      (await cluster.client.get(reference("Deployment", "first"))) === undefined ? true : undefined,
    );
    await remove(item);
    expect(await cluster.client.get(reference("ConfigMap", "second"))).toBeUndefined();
    expect(await read(item)).toBeUndefined();
  });
});
