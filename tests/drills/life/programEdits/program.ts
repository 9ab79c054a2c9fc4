import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  GaleraDns,
  GpuInference,
  HybridCluster,
  type HybridClusterInputs,
  TalosNode,
  Vault,
} from "../../../../api";

/** The resource names of the five components, and of the owner's namespace. */
export type Part = "demo" | "build-0" | "demo-vault" | "demo-dns" | "demo-inference" | "shop";

/** `skip`: an error precedes it, which the program catches. `late`: it follows an `await`. */
export type Edits = Partial<Record<Part, "rename" | "alias" | "remove" | "skip" | "late">>;

function createWorkload(name: string, opts: pulumi.CustomResourceOptions): void {
  const namespace = new k8s.core.v1.Namespace(name, { metadata: { name: "shop" } }, opts);
  const labels = { app: "shop" };
  const container = {
    name: "shop",
    image: "nginx:1.29.0",
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  const claim = {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "local-path",
    resources: { requests: { storage: "1Gi" } },
  };
  const spec = {
    serviceName: "shop",
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: { containers: [container], nodeSelector: { "kubernetes.io/hostname": "vps-1" } },
    },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
  };
  const metadata = { name: "shop", namespace: namespace.metadata.name };
  new k8s.apps.v1.StatefulSet("shop", { metadata, spec }, { ...opts, aliases: [] });
}

export async function program(args: HybridClusterInputs, edits: Edits): Promise<object> {
  function create<Result>(
    part: Part,
    construct: (name: string, opts: pulumi.ResourceOptions) => Result,
  ): Result | undefined {
    const edit = edits[part];
    try {
      if (edit === "skip") readFileSync("missing.json");
    } catch {
      return undefined;
    }
    const name = edit === "rename" || edit === "alias" ? `new-${part}` : part;
    return edit === "remove"
      ? undefined
      : construct(name, { aliases: edit === "alias" ? [{ name: part }] : [] });
  }
  const cluster = create("demo", (name, opts) => new HybridCluster(name, args, opts));
  if (cluster === undefined) throw new Error("the guard needs a HybridCluster");
  const node = { name: "build-0", site: "vps", role: "worker", serverType: "cx23" } as const;
  create("build-0", (name, opts) => new TalosNode(name, { cluster, node }, opts));
  if (Object.values(edits).includes("late")) await setTimeout(10_000);
  const vault = create("demo-vault", (name, opts) => new Vault(name, { cluster }, opts));
  create("demo-dns", (name, opts) => new GaleraDns(name, { cluster }, opts));
  if (vault)
    create("demo-inference", (name, opts) => new GpuInference(name, { cluster, vault }, opts));
  create("shop", (name, opts) => {
    createWorkload(name, {
      ...opts,
      provider: cluster.kubernetes,
      dependsOn: [...cluster.platform],
    });
  });
  return { kubeconfig: cluster.kubeconfig, talosconfig: cluster.talosconfig };
}
