import { run } from "../../config/processes";
import { program } from "../../config/root";
import { stepsLeftTo } from "../runbooks/page";
import { cannotRun, CannotRunError, type Drill } from "./drill";

/** Drills of single services with their real software, each a program `lab/<name>/main.ts`. */
const services = {
  mesh: "real WireGuard tunnels and etcd between the nodes: packet sizes, NAT, closed ports",
  cilium:
    "real Cilium and cert-manager under the examples: certificates, flows, denials, the update of DNS",
  galera: "three real Galera nodes: kills, partition, cold start, restore; no write is lost",
  dns: "real PowerDNS on Galera: answers while the database fails, DNSSEC, load, migration",
  records: "API calls of ExternalDNS and powerdns-operator at once: deadlocks, outages, owners",
  acme: "certificates by DNS-01 from a real ACME server: wildcards, refusals, waits",
  rfc2136: "real ExternalDNS and PowerDNS: records, foreign records, wrong keys, a private root",
  etcd: "three real etcd members and an API server: total loss, restore, corrupted snapshots, kills",
  talos: "one real Talos node under QEMU: machine config, volumes, our client, reset and restore",
  proxy: "real nginx and Caddy as rendered: keys, rotation, limits, streams, path encodings",
  "home-proxy":
    "real Caddy as rendered, without the internet: served from the LAN, refused from elsewhere, renewal",
  vault:
    "three real OpenBao nodes: leader lost, sealed, disks lost, restore, policies, logins, audit",
  "hashicorp-vault": "the scenarios of the drill 'vault' with three real HashiCorp Vault nodes",
  state: "the state is backed up, lost and restored: kills, corruption, wrong keys, other backends",
  registry: "the real registry as rendered, and containerd: caches, fallback, login, pushes",
  volumes: "volume backups with real restic, rclone and S3: isolation, retention, damage, SQLite",
  pods: "real pods on a real node: applications, jobs, backups, the name servers, OpenBao",
  backup:
    "hybrid:backup on a real node: an application, a tenant and a claim from Git are damaged and restored",
  import:
    "a compose file with real Gitea moves to a real node with its directory, its dump and its key",
  verify: "'hybrid verify' on three real nodes: it passes, and names each planted fault",
  status: "'hybrid status' on two real nodes: it names the cause of each broken application",
  "ready-made": "real ready-made applications as rendered: first password, strangers, the login",
};

/** A drill that is a program with namespaces of its own. @param file its path in the project */
export const programDrill = (
  name: string,
  description: string,
  file: string,
  ...args: readonly string[]
): Drill => ({
  name,
  description,
  run: async (context) => {
    const { code } = await run(process.execPath, [...program(file), ...args], {
      cwd: context.stage.options.root,
      stdio: "inherit",
      signal: context.stage.signal,
    });
    if (code === cannotRun) throw new CannotRunError("cannot run here, for the reasons above");
    context.check("exit code of the scenarios above", code, 0);
    // The program runs the steps of the runbooks itself.
    for (const step of stepsLeftTo(name)) context.runSteps.add(step);
  },
});

const talosCluster = (...args: readonly string[]): Drill =>
  programDrill(
    "talos-cluster",
    "the four nodes of 'first-up' alone: join without discovery, gate, etcd snapshot, clean shutdown",
    "lab/talosCluster/main.ts",
    ...args,
  );

const firstUp: Drill = {
  name: "first-up",
  description:
    "'hybrid init' and 'hybrid up' on one and on four real Talos nodes: no change, a patch, a refresh",
  run: async (context) => {
    await context.step("one node", () => talosCluster("--one-node").run(context));
    await context.step("one node, after a failed deployment of 0.5.0", () =>
      talosCluster("--one-node", "--stopped", "--only", "again").run(context),
    );
    await context.step("three control planes and a worker", () => talosCluster().run(context));
  },
};

export const serviceDrills: readonly Drill[] = [
  ...Object.entries(services).map(([name, description]) =>
    programDrill(name, description, `lab/${name}/main.ts`),
  ),
  programDrill(
    "restore-data",
    "a real node loses its cluster, its disks or both, and no pod starts before its data is back",
    "lab/restoreData/main.ts",
  ),
  programDrill(
    "restore-whole",
    "'hybrid restore' with real restic: every file, a vanished backup, second runs, kills and cut connections",
    "lab/restoreWhole/main.ts",
  ),
  programDrill(
    "restore-machine",
    "'hybrid restore' with real restic on an existing machine: with its disk lost, with its volumes kept, and from a VM",
    "lab/restoreWhole/main.ts",
    "--machine",
  ),
  programDrill(
    "git-chart",
    "real Flux installs a chart on a real node: it uses its database, is scraped, and alerts",
    "features/gitops/drill/chart.ts",
  ),
  firstUp,
  talosCluster(),
  programDrill(
    "real-node",
    "two real kubelets: confinement, pod network, DNS, memory limits, a killed node",
    "lab/realNode/main.ts",
  ),
];
