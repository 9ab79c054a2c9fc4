import { parseDocument } from "yaml";
import { serverName } from "../../../platform/features/login/authentik/chart";
import { namespace } from "../../../platform/features/login/requests";
import {
  namespace as databases,
  sharedCluster,
} from "../../../platform/features/postgres/databases";
import { Outages } from "../../../simulation/outages";
import { recordsOf } from "../../../simulation/talos/records";
import { clusterView } from "../../../lab/summary/clusterView";
import type { Cluster } from "../grounds/cluster/cluster";
import type { Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";

const hostname = "login.example.org";

const sections = {
  "hybrid:login": { hostname, people: [{ username: "alice", email: "alice@example.org" }] },
  "hybrid:apps": [
    {
      name: "wiki",
      image: "registry.example.org/wiki:1.0.0",
      site: "home",
      port: 8080,
      hostname: "wiki.example.org",
      login: "proxy",
    },
  ],
};

async function switchOn(context: DrillContext, cluster: Cluster): Promise<void> {
  const { lab, stackFile } = context.stage;
  const file = parseDocument(stackFile);
  for (const [key, value] of Object.entries(sections)) file.setIn(["config", key], value);
  lab.configure(file.toString());
  const { code, output } = await lab.upAgain();
  if (code !== 0) throw new Error(`'pulumi up' failed:\n${output}`);

  const controlPlanes = cluster.named(({ role }) => role === "controlplane");
  const { configurations } = recordsOf(lab.world);
  const flag = `oidc-issuer-url: https://${hostname}/application/o/kubectl/`;
  context.check(
    "the nodes with the issuer in their machine config",
    cluster.named(
      ({ name }) => configurations.get(cluster.machine(name).id)?.running.includes(flag) === true,
    ),
    controlPlanes,
  );
  const updates = [...output.matchAll(/:ConfigurationApply (\S+ (?:updating|updated))/g)];
  context.check(
    "they change one at a time, and no other node does",
    [...new Set(updates.map(([, step]) => step))],
    controlPlanes.flatMap((name) => [`${name} updating`, `${name} updated`]),
  );
}

async function homeAway(context: DrillContext, cluster: Cluster): Promise<void> {
  const outages = new Outages(context.stage.lab.world);
  const home = cluster.named(({ site }) => site === "home");
  for (const node of home)
    outages.begin({ kind: "machineDown", machine: cluster.machine(node).id });
  await context.eventually("its nodes are not ready", home.toSorted(), async () => {
    const { nodes } = await clusterView(cluster.client());
    return nodes.flatMap(({ name, isReady }) => (isReady ? [] : [name])).sort();
  });
  const vps = cluster.named(({ site }) => site === "vps").toSorted();
  const { workloads } = await clusterView(cluster.client());
  // The database has a third instance at home, whose pod can still count as ready.
  const vpsWith = (inNamespace: string, name: string): readonly string[] => {
    const workload = workloads.find((one) => one.namespace === inNamespace && one.name === name);
    return vps.filter((node) => workload?.readyOn.includes(node));
  };
  context.check("Authentik is ready on each VPS", vpsWith(namespace, serverName), vps);
  context.check("so is its database", vpsWith(databases, sharedCluster), vps);
  context.check("their API servers accept writes", (await cluster.writableOn()).toSorted(), vps);
  outages.endAll();
}

export const loginRollout: Declaration = {
  name: "login-rollout",
  description: "a running cluster gets the login behind the gate, and keeps it while home is away",
  tools: ["cluster"],
  run: async (context) => {
    const { stage } = context;
    const cluster = await context.step("a cluster without the login", () => stage.cluster());
    await context.step("the login is switched on", () => switchOn(context, cluster));
    await context.step("a second up", async () => {
      await stage.cluster();
      const { code, output } = await stage.lab.upAgain("--expect-no-changes");
      context.check("it changes nothing", code === 0 ? "" : output, "");
    });
    await context.step("home is away", () => homeAway(context, cluster));
  },
};
