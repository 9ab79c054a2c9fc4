import { Workloads } from "../../../cli/backups/data/workloads";
import { contextOfKubeconfig } from "../../../tests/drills/harness/commandContext";
import { Application } from "../../../cli/stack/cluster/application";
import { rejectUnfinishedRestore } from "../../../platform/apps/components/deploymentHooks";
import {
  authorityConfigMap,
  clusterMark,
  clusterMarkPath,
} from "../../../config/names/clusterMark";
import { objectAt, objectsAt, textAt } from "../../../base/json";
import { features } from "../../../platform/features";
import type { Item } from "../../../simulation/plugins/inventory";
import type { Properties } from "../../../simulation/plugins/values";
import { exampleSections, recordStack } from "../../../tests/support/featureExamples";
import { everything, recordGraph } from "../../../tests/support/programGraph";
import type { Request } from "../../../tests/support/recordProgram";
import { merged, settingsInput } from "../../../tests/support/settings";
import {
  annotationOf,
  type ApiObject,
  isReady,
  isTrue,
  referenceTo,
} from "../../kubernetes/apiObject";
import { chartModel } from "../../kubernetes/models";
import { renderModel } from "../../kubernetes/models/render";
import { isRolledOut } from "../../kubernetes/readiness";
import { until } from "../supervisor/testLab";
import { describeWithKubectl, LiveCluster } from "./liveCluster";

const cluster = new LiveCluster();

const app = { image: "ghcr.io/me/app:1.0", site: "home", port: 8080, user: 1000 } as const;
const apps = [
  { ...app, name: "wiki", volumes: { "/data": 1 } },
  { ...app, name: "www" },
];

const appBackups = { bucket: "backups", endpoint: "https://s3.example.org" };

let providerConfig: Properties = {};
/** The state, by `type::name`. */
const state = new Map<string, Promise<Item>>();

/** The provider with the settings of the program. */
const provider = () => cluster.provider(undefined, providerConfig);

/** Creates the Kubernetes resources of the program, each after its dependencies. */
async function deploy(resources: readonly Request[]): Promise<void> {
  providerConfig =
    resources.find(({ type }) => type === "pulumi:providers:kubernetes")?.properties ?? {};
  /** A resource also waits for the dependencies of its parents. */
  const inherited = new Map<string, readonly string[]>();
  for (const { type, name, custom, properties, dependsOn, options } of resources) {
    const all = [...dependsOn, ...(inherited.get(options?.parent ?? "") ?? [])];
    inherited.set(`${type}::${name}`, all);
    if (!custom || !type.startsWith("kubernetes:") || state.has(`${type}::${name}`)) continue;
    const before = Promise.all(all.flatMap((id) => state.get(id) ?? []));
    const creation = before.then(() => provider().create({ type, name }, properties));
    state.set(`${type}::${name}`, creation);
  }
  await Promise.all(state.values());
}

/** Deletes resources in reverse order, as the engine does when the program no longer has them. */
async function remove(resources: readonly Request[]): Promise<void> {
  for (const { type, name, options } of resources.toReversed()) {
    const item = await state.get(`${type}::${name}`);
    state.delete(`${type}::${name}`);
    if (item !== undefined && options?.retainOnDelete !== true)
      await provider().delete({ ...item, name }, item);
  }
}

/** The CRDs that Helm would delete with a release, and with them all their objects. The lab's Helm keeps them. */
function definitionsAtRisk({ type, properties }: Request): readonly string[] {
  const model = type.endsWith(":Release") ? chartModel(textAt(properties, "chart")) : undefined;
  if (model === undefined || "losesDefinitions" in model.entry) return [];
  const [name, namespace] = [textAt(properties, "name"), textAt(properties, "namespace")];
  return renderModel(model, { name, namespace, values: objectAt(properties, "values") })
    .filter(({ kind }) => kind === "CustomResourceDefinition")
    .filter((definition) => annotationOf(definition, "helm.sh/resource-policy") !== "keep")
    .map(({ metadata }) => metadata.name);
}

async function deployed(kind: string, id: string): Promise<Item & { readonly name: string }> {
  const items = await Promise.all(state.values());
  const found = items.find((item) => item.type.endsWith(`:${kind}`) && item.id === id);
  if (found === undefined) throw new RangeError(`the program has no ${kind} ${id}`);
  return { ...found, name: id };
}

const changed = ({ inputs }: Item, change: object): Properties =>
  merged(inputs, change) as Properties;

const live = ({ inputs }: Item): Promise<ApiObject | undefined> =>
  cluster.client.get(referenceTo(inputs as unknown as ApiObject));

const nodeOf = (pod: ApiObject): string => textAt(pod, "spec", "nodeName");

const readyNodes = async (labelSelector: string): Promise<readonly string[]> => {
  const pods = await cluster.client.list("v1", "Pod", { labelSelector });
  return pods.filter(isReady).map(nodeOf).sort();
};

const vps = ["talos-vps-cp-0", "talos-vps-cp-1"];
const [homeControlPlane, gpu, worker] = ["talos-pve-cp-0", "talos-pve-gpu-0", "talos-pve-worker-0"];
const named = (name: string, component?: string): string =>
  `app.kubernetes.io/name=${name}${component ? `,app.kubernetes.io/component=${component}` : ""}`;

describeWithKubectl("the Kubernetes resources of the program, on a real API server", () => {
  beforeAll(async () => {
    const { resources } = await recordGraph({ ...everything, apps, appBackups });
    await cluster.start();
    await deploy(resources);
  });
  afterAll(() => cluster.stop());

  it.each([
    ["the Cilium agent", "k8s-app=cilium", [homeControlPlane, gpu, worker, ...vps]],
    ["the Cilium operator", "io.cilium/app=operator", vps],
    ["the Hetzner CSI driver", named("hcloud-csi", "node"), vps],
    [
      "the Proxmox CSI driver",
      named("proxmox-csi-plugin", "node"),
      [homeControlPlane, gpu, worker],
    ],
    ["the Proxmox CSI controller", named("proxmox-csi-plugin", "controller"), [worker]],
    ["cert-manager", named("cert-manager", "controller"), vps],
    ["Galera", named("mariadb"), [worker, ...vps]],
    ["the name servers", named("pdns", "server"), vps],
    ["Vault", "component=server", [worker, ...vps]],
    ["External Secrets", named("external-secrets"), vps],
    ["the model server", named("inference"), [gpu]],
  ])("run %s on its nodes", async (_, selector, nodes) => {
    const ready = await until(selector, async () => {
      const found = await readyNodes(selector);
      return found.length >= nodes.length ? found : undefined;
    });
    expect(ready).toEqual(nodes);
  });

  it("run Reloader on a VPS, beside External Secrets", async () => {
    const node = await until("Reloader", async () => (await readyNodes(named("reloader")))[0]);
    expect(vps).toContain(node);
  });

  it("restart a workload that asks Reloader for it, when its Secret changes", async () => {
    const { client } = cluster;
    const metadata = { name: "www", namespace: "www" };
    const deployment = { apiVersion: "apps/v1", kind: "Deployment", ...metadata };
    const annotations = { "secret.reloader.stakater.com/reload": "www" };
    await client.patch(deployment, { metadata: { annotations } });
    const generation = async () => (await client.get(deployment))?.metadata["generation"];
    const before = await generation();
    await until("a restart", async () => {
      const stringData = { token: String(Date.now()) };
      const secret = { apiVersion: "v1", kind: "Secret", metadata, stringData };
      await client.apply(secret, { manager: "owner" });
      return (await generation()) === before ? undefined : true;
    });
    expect(JSON.stringify((await client.get(deployment))?.["spec"])).toContain(
      "last-reloaded-from",
    );
  });

  it("let every login read the mark of the stack, and nothing else beside it", async () => {
    const api = cluster.connect();
    const isAllowed = async (verb: string, name: string): Promise<unknown> => {
      const resourceAttributes = { ...clusterMark, resource: "configmaps", verb, name };
      const spec = { user: "oidc:bob", groups: ["system:authenticated"], resourceAttributes };
      const path = "/apis/authorization.k8s.io/v1/subjectaccessreviews";
      return objectAt(await api.ask({ method: "POST", path, body: { spec } }), "status")["allowed"];
    };
    const mark = await api.ask({ method: "GET", path: clusterMarkPath });
    const rights = [
      await isAllowed("get", clusterMark.name),
      await isAllowed("get", authorityConfigMap),
      await isAllowed("update", clusterMark.name),
      await isAllowed("get", "other"),
    ];
    api.close();
    expect(textAt(mark, "data", "stack")).not.toBe("");
    expect(rights).toEqual([true, true, false, false]);
  });

  it("bind every PersistentVolumeClaim", async () => {
    const claims = await cluster.client.list("v1", "PersistentVolumeClaim");
    expect(claims.length).toBeGreaterThanOrEqual(7);
    const phases = claims.map(({ metadata, status }) => [metadata.name, textAt(status, "phase")]);
    expect(phases).toEqual(claims.map(({ metadata }) => [metadata.name, "Bound"]));
  });

  it("run etcd snapshots on a VPS control plane, in a namespace with restricted pods", async () => {
    const { client } = cluster;
    const namespace = "etcd-backup";
    const [cronJob] = await client.list("batch/v1", "CronJob", { namespace });
    const spec = objectAt(cronJob, "spec", "jobTemplate", "spec");
    const metadata = { name: "manual", namespace };
    await client.apply(
      { apiVersion: "batch/v1", kind: "Job", metadata, spec },
      { manager: "test" },
    );
    const node = await until("a pod on a node", async () => {
      const [pod] = await client.list("v1", "Pod", { namespace, labelSelector: "job-name=manual" });
      return pod && (nodeOf(pod) || undefined);
    });
    expect(vps).toContain(node);
  });

  for (const [key, feature] of Object.entries(features)) {
    it(`run the example of the feature ${key}, also after it was switched off`, async () => {
      const core = settingsInput({ ...everything, apps, appBackups });
      const sections = { ...core, ...exampleSections(features, feature) };
      const { requests } = await recordStack(sections, features);
      const resources = requests.filter(({ kind }) => kind === "inputs");
      const added = resources.filter(({ type, name }) => !state.has(`${type}::${name}`));
      expect(added.flatMap(definitionsAtRisk)).toEqual([]);
      await deploy(resources);
      await remove(added);
      await deploy(resources);
      for (const { properties } of added.filter(({ type }) => type.endsWith(":Release"))) {
        const namespace = textAt(properties, "namespace");
        // Also for a release that Pulumi does not wait for.
        await until(`the Deployments in ${namespace}`, async () => {
          const deployments = await cluster.client.list("apps/v1", "Deployment", { namespace });
          return deployments.every(isRolledOut) || undefined;
        });
      }
      await remove(added);
    });
  }

  it("let each patch go after another program has deleted its object", async () => {
    const { resources } = await recordGraph({ ...everything, apps, appBackups });
    const patches = resources.filter(({ type }) => type.endsWith("Patch"));
    const released = patches.filter(({ options }) => options?.retainOnDelete !== true);
    expect(patches.length).toBeGreaterThan(0);
    for (const { type, name } of released) {
      const item = await state.get(`${type}::${name}`);
      if (item === undefined) throw new RangeError(`${name} is not deployed`);
      const inputs = changed(item, { metadata: { name: "gone" } });
      await provider().delete({ ...item, name }, { ...item, inputs });
    }
  });

  it.each(["dns/pdns-talos-vps-cp-0", "wiki/wiki"])(
    "fail the update of %s to a broken image, and pass its repair",
    async (id) => {
      const item = await deployed("Deployment", id);
      const text = JSON.stringify(item.inputs).replaceAll(/("image":"[^"]+)\.\d+"/g, '$1.999"');
      const inputs = JSON.parse(text) as Properties;
      await expect(provider().update(item, item, inputs, 1)).rejects.toThrow("timed out");
      await provider().update(item, { ...item, inputs }, item.inputs);
      expect(await live(item)).toMatchObject({ status: { updatedReplicas: 1, readyReplicas: 1 } });
    },
  );

  it.each([
    ["Namespace", "wiki"],
    ["PersistentVolumeClaim", "wiki/data"],
    ["MariaDB", "dns/galera"],
    ["CronJob", "etcd-backup/etcd-snapshot"],
  ])("adopt %s %s after a loss of its state, then change and remove fields", async (kind, id) => {
    const item = await deployed(kind, id);
    const labelled = (labels: object) => changed(item, { metadata: { labels } });
    const lost = labelled({ changed: "1", removed: "1" });
    await provider().update(item, item, lost);
    const adopted = await provider().create(item, lost);
    await provider().update(item, adopted, labelled({ changed: "2" }));
    const labels = objectAt(await live(item), "metadata", "labels");
    expect([labels["changed"], labels["removed"]]).toEqual(["2", undefined]);
  });

  it("preview and apply the strategy of a first volume to a running application", async () => {
    const item = await deployed("Deployment", "www/www");
    const { strategy } = objectAt((await deployed("Deployment", "wiki/wiki")).inputs, "spec");
    const news = {
      ...item.inputs,
      spec: { ...objectAt(item.inputs, "spec"), strategy },
    } as Properties;
    await provider().dryRun(item, news, item);
    await provider().update(item, item, news);
    expect(objectAt(await live(item), "spec", "strategy")).toEqual({ type: "Recreate" });
  });

  it("reject a change of an application while a restore has stopped it", async () => {
    const connection = cluster.connect();
    const app = new Application(
      contextOfKubeconfig(cluster.kubeconfigFile),
      "wiki",
      () => undefined,
    );
    const wiki = new Workloads(app, { isApplication: true });
    try {
      await rejectUnfinishedRestore(connection, "wiki");
      await wiki.stop();
      await expect(rejectUnfinishedRestore(connection, "wiki")).rejects.toThrow(
        "hybrid app restore wiki",
      );
      await wiki.start();
      await rejectUnfinishedRestore(connection, "wiki");
    } finally {
      connection.close();
    }
  });

  it("leave the model server without endpoints while its node is down", async () => {
    const untilReadyEndpoints = (count: number) =>
      until(`${String(count)} ready endpoints`, async () => {
        const filter = { namespace: "inference" };
        const slices = await cluster.client.list("discovery.k8s.io/v1", "EndpointSlice", filter);
        const endpoints = slices.flatMap((slice) => objectsAt(slice, "endpoints"));
        const ready = endpoints.filter((one) => objectAt(one, "conditions")["ready"] === true);
        return ready.length === count ? true : undefined;
      });
    await untilReadyEndpoints(1);
    cluster.setAlive(gpu, false);
    await untilReadyEndpoints(0);
    cluster.setAlive(gpu, true);
    await untilReadyEndpoints(1);
  });

  it("are reconciled again after a restart of the API server", async () => {
    expect(cluster.errors).toEqual([]);
    cluster.killApiServer();
    const zone = {
      apiVersion: "dns.cav.enablers.ob/v1alpha2",
      kind: "ClusterZone",
      metadata: { name: "later.test" },
    };
    await until("the zone", () => cluster.client.apply(zone, { manager: "test" }));
    await until("a ready zone", async () => {
      const found = await cluster.client.get({ ...zone, name: "later.test" });
      return found && isTrue(found, "Available") ? true : undefined;
    });
  });
});
