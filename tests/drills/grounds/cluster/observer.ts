import { setTimeout as sleep } from "node:timers/promises";
import { controllerOf, nameOf, nodeNameOf } from "../../../../cli/stack/cluster/objects";
import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { textAt } from "../../../../base/json";
import { tagOf } from "../../../../base/versions";
import type { SimulatedNode } from "../../../../simulation/simulatedNode";
import { etcdEvents, recordsOf } from "../../../../simulation/talos/records";
import type { Cluster } from "./cluster";
import type { DrillContext } from "../../harness/drill";
import type { Stage } from "./stage";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";

const pauseMilliseconds = 1_000;

/** The nodes as the simulated machines run them. */
export const machinesOf = ({ lab }: Stage): readonly SimulatedNode[] =>
  recordsOf(lab.world)
    .nodes.entries()
    .map(([, { node }]) => node);

/** The different versions of each part, in the order of an upgrade. */
export function versionsOf(stage: Stage): readonly (readonly string[])[] {
  const nodes = machinesOf(stage);
  const tags = (name: string): readonly string[] =>
    nodes.flatMap(({ staticPods }) => staticPods?.[name] ?? []).map(tagOf);
  return [
    nodes.map(({ talosVersion = "" }) => talosVersion),
    tags("kube-apiserver"),
    [...tags("kube-controller-manager"), ...tags("kube-scheduler")],
    nodes.map(({ kubeletVersion }) => kubeletVersion),
  ].map((versions) => [...new Set(versions)]);
}

/**
 * Writes through the VPS and watches the cluster during `work`, then checks what it saw. Pods of the lab
 * run no programs, so a DNS answer is a ready name server with its Galera node on a machine that is up.
 */
export async function observe(
  context: DrillContext,
  cluster: Cluster,
  work: () => Promise<void>,
): Promise<void> {
  const { stage } = context;
  const kubeconfig = String((await stage.lab.outputs())["kubeconfig"]);
  const vps = cluster.named(({ site }) => site === "vps");
  const clients = vps.map((name) => ApiClient.fromKubeconfig(kubeconfig, `lab-${name}`));
  const earlierEvents = etcdEvents(stage.lab.world).length;
  // Drills that share a cluster count their own writes.
  const label = `drill-upgrade-${Date.now()}`;
  const oldVersions = versionsOf(stage).flat();
  const count = { samples: 0, writes: 0, answers: 0 };
  const violations = new Set<string>();
  const down = (): readonly string[] =>
    machinesOf(stage).flatMap(({ name, isAlive }) => (isAlive ? [] : name));

  async function sample(): Promise<void> {
    count.samples += 1;
    const metadata = { name: `${label}-${count.samples}`, labels: { [label]: "" } };
    const writes = clients.map((client) =>
      client.apply(
        { apiVersion: "v1", kind: "ConfigMap", metadata },
        { manager: "drill", takesOver: true },
      ),
    );
    count.writes += await Promise.any(writes).then(
      () => 1,
      () => 0,
    );

    const wasDown = down();
    if (wasDown.length > 1) violations.add(`down together: ${wasDown.join(", ")}`);
    const pods = await cluster
      .client()
      .list("v1", "Pod", wasDown.length > 0 ? {} : { namespace: "dns" });
    const runs = (node: string, prefix: string): boolean =>
      pods.some(
        (pod) => nodeNameOf(pod) === node && nameOf(pod).startsWith(prefix) && isReady(pod),
      );
    if (
      vps.some(
        (node) => !wasDown.includes(node) && runs(node, `pdns-${node}`) && runs(node, "galera-"),
      )
    )
      count.answers += 1;
    for (const node of down().filter((name) => wasDown.includes(name))) {
      const kinds = pods
        .filter((pod) => nodeNameOf(pod) === node)
        .map((pod) => textAt(controllerOf(pod), "kind"));
      if (kinds.includes("ReplicaSet") || kinds.includes("StatefulSet"))
        violations.add(`${node} was not drained`);
    }

    const parts = versionsOf(stage);
    const firstOld = parts.findIndex((versions) =>
      versions.some((one) => oldVersions.includes(one)),
    );
    if (
      firstOld >= 0 &&
      parts
        .slice(firstOld + 1)
        .flat()
        .some((one) => !oldVersions.includes(one))
    ) {
      violations.add(`wrong order: ${JSON.stringify(parts)}`);
    }
  }

  const end = new AbortController();
  const sampling = (async () => {
    while (!end.signal.aborted) {
      await sample().catch((error: unknown) => violations.add(String(error)));
      await sleep(pauseMilliseconds);
    }
  })();
  try {
    await work();
  } finally {
    end.abort();
    await sampling;
    for (const client of clients) client.close();
  }

  const stored = await cluster.client().list("v1", "ConfigMap", { labelSelector: label });
  const margin = Math.min(
    ...etcdEvents(stage.lab.world)
      .slice(earlierEvents)
      .map((event) => event.margin),
  );
  context.measure(
    "writes",
    `${count.writes} of ${count.samples} accepted, ${stored.length} stored`,
  );
  context.measure("DNS answers (by ready pods)", `${count.answers} of ${count.samples}`);
  context.measure("smallest quorum margin", `${margin} members beyond the majority`);
  context.check(
    "every write is accepted and stored",
    [count.writes, stored.length],
    [count.samples, count.samples],
  );
  context.check("a name server is always ready", count.answers, count.samples);
  context.check("etcd always has a majority", margin, 0);
  context.check("one drained node at a time, and the parts in their order", [...violations], []);
}
