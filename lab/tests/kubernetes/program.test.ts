import { objectAt, objectsAt, textAt } from "../../../config/json";
import { recordGraph } from "../../../tests/support/programGraph";
import type { Request } from "../../../tests/support/recordProgram";
import { type ApiObject, isReady, isTrue } from "../../kubernetes/apiObject";
import { until } from "../supervisor/testLab";
import { describeWithKubectl, LiveCluster } from "./liveCluster";

const cluster = new LiveCluster();

/** Creates the Kubernetes resources of the program, each after its dependencies. */
async function deploy(resources: readonly Request[]): Promise<void> {
  const provider = cluster.provider();
  const created = new Map<string, Promise<unknown>>();
  for (const { type, name, custom, properties, dependsOn } of resources) {
    if (!custom || !type.startsWith("kubernetes:")) continue;
    const before = Promise.all(dependsOn.flatMap((id) => created.get(id) ?? []));
    const creation = before.then(() => provider.create({ type, name }, properties));
    created.set(`${type}::${name}`, creation);
  }
  await Promise.all(created.values());
}

const nodeOf = (pod: ApiObject): string => textAt(pod, "spec", "nodeName");

const readyNodes = async (labelSelector: string): Promise<readonly string[]> => {
  const pods = await cluster.client.list("v1", "Pod", { labelSelector });
  return pods.filter(isReady).map(nodeOf).sort();
};

const vps = ["talos-vps-cp-0", "talos-vps-cp-1"];
const [homeControlPlane, gpu, worker] = ["talos-pve-cp-0", "talos-pve-gpu-0", "talos-pve-worker-0"];
const app = (name: string, component?: string): string =>
  `app.kubernetes.io/name=${name}${component ? `,app.kubernetes.io/component=${component}` : ""}`;

describeWithKubectl("the Kubernetes resources of the program, on a real API server", () => {
  beforeAll(async () => {
    const { resources } = await recordGraph();
    await cluster.start();
    await deploy(resources);
  });
  afterAll(() => cluster.stop());

  it.each([
    ["the Cilium agent", "k8s-app=cilium", [homeControlPlane, gpu, worker, ...vps]],
    ["the Cilium operator", "io.cilium/app=operator", vps],
    ["the Hetzner CSI driver", app("hcloud-csi", "node"), vps],
    ["the Proxmox CSI driver", app("proxmox-csi-plugin", "node"), [homeControlPlane, gpu, worker]],
    ["the Proxmox CSI controller", app("proxmox-csi-plugin", "controller"), [worker]],
    ["cert-manager", app("cert-manager", "controller"), vps],
    ["Galera", app("mariadb"), [worker, ...vps]],
    ["the name servers", app("pdns", "server"), vps],
    ["Vault", "component=server", [worker, ...vps]],
    ["External Secrets", app("external-secrets"), vps],
    ["Reloader", app("reloader"), [worker]],
    ["the model server", app("inference"), [gpu]],
  ])("run %s on its nodes", async (_, selector, nodes) => {
    const ready = await until(selector, async () => {
      const found = await readyNodes(selector);
      return found.length >= nodes.length ? found : undefined;
    });
    expect(ready).toEqual(nodes);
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
