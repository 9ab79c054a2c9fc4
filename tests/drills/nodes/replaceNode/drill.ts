import { textAt } from "../../../../base/json";
import type { Cluster } from "../../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { replace, type Replacement } from "../replacements.drill";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { edited, runReplaceNode, runUpgrade, type Sections, withValues } from "../upgrade/command";
import { checkEnd, fails } from "../../harness/hybrid";

const [vps, worker, gpuNode] = ["lab-vps-cp-0", "lab-pve-worker-0", "lab-pve-gpu-0"] as const;
const ownership = { manager: "drill", takesOver: true } as const;
const metadata = { name: "drill", namespace: "default" } as const;
const containers = [{ name: "main", image: "ghcr.io/me/app:1.0.0" }];

/** An application with backups and a secret of the stack file. */
function addApp(sections: Sections): void {
  sections["hybrid:appBackups"] = { bucket: "backups", endpoint: "https://127.20.1.251" };
  sections["hybrid:apps"] = [
    {
      name: "wiki",
      image: "ghcr.io/me/wiki:1.0.0",
      site: "home",
      user: 1_000,
      volumes: { "/data": 1 },
      secrets: { DB_PASSWORD: { config: "db" } },
    },
  ];
}

function addControlPlanes({ "hybrid:nodes": nodes }: Sections): void {
  const [onVps, , atHome] = nodes;
  nodes.push(
    { ...onVps, name: "lab-vps-cp-2", localPathGiB: 0 },
    { ...atHome, name: "lab-pve-cp-1", address: "127.20.1.2", vmId: 2_102 },
  );
}

function addExtension({ "hybrid:sites": sites }: Sections): void {
  sites.home.extensions = ["siderolabs/qemu-guest-agent", "siderolabs/iscsi-tools"];
}

/** `kubectl drain` does not evict a pod without a controller. */
const undrainable = (node: string): Replacement => {
  const pod = { apiVersion: "v1", kind: "Pod" };
  return {
    node,
    switches: ["--lost"],
    prepare: async (context, _, cluster) => {
      await cluster
        .client()
        .apply({ ...pod, metadata, spec: { nodeName: node, containers } }, ownership);
      checkEnd(
        context,
        await runReplaceNode(context.stage, node),
        fails,
        "add --lost to the command",
      );
    },
    verify: async (context, cluster) => {
      const left = await cluster.client().get({ ...pod, ...metadata });
      context.check("the pod is deleted", left, undefined);
    },
  };
};

const statefulSet: ApiObject = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata,
  spec: {
    selector: { matchLabels: { app: "drill" } },
    template: {
      metadata: { labels: { app: "drill" } },
      spec: { nodeSelector: { "kubernetes.io/hostname": worker }, containers },
    },
    volumeClaimTemplates: [
      {
        metadata: { name: "data" },
        spec: {
          storageClassName: "local-path",
          accessModes: ["ReadWriteOnce"],
          resources: { requests: { storage: "1Gi" } },
        },
      },
    ],
  },
};
const localClaim = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  namespace: "default",
  name: "data-drill-0",
};

/** The volumes of the claims in a namespace. */
const volumesIn = async (cluster: Cluster, namespace: string): Promise<string> =>
  (await cluster.client().list("v1", "PersistentVolumeClaim", { namespace }))
    .map((claim) => textAt(claim, "spec", "volumeName"))
    .join();

function unreplicatedData(): Replacement {
  let [local, ofProxmox] = ["", ""];
  return {
    node: worker,
    switches: ["--delete-data"],
    prepare: async (context, _, cluster) => {
      await cluster.client().apply(statefulSet, ownership);
      await context.eventually(
        "a volume is on the disk",
        true,
        async () => (local = await volumesIn(cluster, "default")) !== "",
      );
      await context.stage.cluster();
      ofProxmox = await volumesIn(cluster, "wiki");
      const refusal = "data would be lost: default/data-drill-0 (not replicated)";
      checkEnd(context, await runReplaceNode(context.stage, worker), fails, refusal);
      context.check("the refusal keeps the volume", await volumesIn(cluster, "default"), local);
    },
    verify: async (context, cluster) => {
      const client = cluster.client();
      await context.eventually(
        "its pod has a new volume",
        true,
        async () => !["", local].includes(await volumesIn(cluster, "default")),
      );
      const volumes = (await client.list("v1", "PersistentVolume")).map((one) => one.metadata.name);
      context.check(
        "only the volume of Proxmox is kept",
        [local, ofProxmox].map((name) => volumes.includes(name)),
        [false, true],
      );
      // A retained volume would stop later drills that replace this node.
      const volume = {
        apiVersion: "v1",
        kind: "PersistentVolume",
        name: await volumesIn(cluster, "default"),
      };
      await client.delete({ apiVersion: "apps/v1", kind: "StatefulSet", ...metadata });
      await client.delete(localClaim);
      await client.delete(volume);
      await context.eventually("the volume of the drill is removed", undefined, () =>
        client.get(volume),
      );
    },
  };
}

const withGpu: Replacement = {
  node: gpuNode,
  switches: ["--gpu"],
  prepare: async (context) => {
    checkEnd(
      context,
      await runReplaceNode(context.stage, gpuNode),
      fails,
      "GPU: it may not work again",
    );
  },
  verify: async (context, cluster) => {
    const node = await cluster.client().get({ apiVersion: "v1", kind: "Node", name: gpuNode });
    context.check(
      "the new VM has the GPU",
      textAt(node, "status", "capacity", "nvidia.com/gpu"),
      "1",
    );
  },
};

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const withApp = edited(stage.stackFile, addApp);
  const deploy = async (stackFile: string): Promise<Cluster> => {
    lab.configure(stackFile);
    checkEnd(context, await lab.up(), 0, "Resources:");
    return stage.cluster();
  };
  const cluster = await context.step("an application with backups runs", async () => {
    await stage.cluster();
    return deploy(withApp);
  });

  await context.step("other changes are pending", async () => {
    const machine = cluster.machine(worker).id;
    lab.configure(stage.stackFile);
    const refused = await runReplaceNode(stage, worker);
    checkEnd(context, refused, fails, "Pulumi.main.yaml removes App lab-app-wiki,");
    context.check("no error of the engine is printed", refused.output.includes("--target"), false);
    lab.configure(withValues(stage.stackFile, { kubernetesVersion: "v1.36.99" }));
    checkEnd(
      context,
      await runUpgrade(stage),
      fails,
      "is refused:\n  Pulumi.main.yaml removes App lab-app-wiki,",
    );
    lab.configure(edited(withApp, addControlPlanes));
    // Pulumi ends at the first resource that depends on an addition, so the named type varies.
    checkEnd(
      context,
      await runReplaceNode(stage, worker, ["--lost"]),
      fails,
      "cannot be replaced now:\n  Pulumi.main.yaml adds ",
      " lab-vps-cp-2",
    );
    lab.configure(edited(withApp, addExtension));
    checkEnd(
      context,
      await runReplaceNode(stage, worker),
      fails,
      "the other nodes have the schematic",
    );
    context.check("the VM is kept", cluster.machine(worker).id, machine);
    lab.configure(withApp);
    checkEnd(context, await runUpgrade(stage), 0, "Nothing to upgrade");
  });

  for (const one of [undrainable(vps), undrainable(worker), unreplicatedData(), withGpu]) {
    await context.step(`replace ${one.node} with ${one.switches?.join(" ") ?? ""}`, () =>
      replace(context, cluster, one),
    );
  }
  await context.step("the application is removed", () => deploy(stage.stackFile));
}

export const replaceSwitches: Declaration = {
  name: "replace-switches",
  description:
    "replace-node refuses pending changes, and needs --lost, --delete-data or --gpu for some nodes",
  tools: [...ownerTools, "etcdctl"],
  follows: "upgrade-extensions",
  run,
};
