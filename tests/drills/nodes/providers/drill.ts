import { readFileSync } from "node:fs";
import path from "node:path";
import { passphraseFile } from "../../../../cli/stack/passphrase";
import { isVm } from "../../../../config/model/nodes/topology";
import { root } from "../../../../base/root";
import { readStackFile } from "../../../../platform/stackFile/stackFile";
import { configOf, isSecret } from "../../../../simulation/engine/dummyStack";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import type { ServedVendors } from "../../../../simulation/http/serveVendors";
import type { Machine } from "../../../../simulation/machine";
import { machineVendors } from "../../../../simulation/machineVendors";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { addDisks } from "../../grounds/cluster/disks";
import { Cluster } from "../../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { prepareForLab, Owner, stack } from "../../harness/owner";
import { startVendors } from "../../grounds/cluster/vendors";
import { leftovers } from "../../grounds/cluster/leftovers";
import { enginesOf, labProcesses } from "../../../../lab/supervisor/labProcesses";
import { checkEnd } from "../../harness/hybrid";
import { Accounts, installProviders, requestLine, tokens } from "./plugins";

/** It is not contacted. A deployment refuses the domains of the documentation. */
const domain = "providers.test";

interface Production {
  readonly context: DrillContext;
  readonly owner: Owner;
  readonly vendors: ServedVendors;
  readonly accounts: Accounts;
}

/** Runs a command that the next steps need. @returns its output */
async function hybrid(
  { context, owner }: Production,
  line: string,
  ...texts: string[]
): Promise<string> {
  const end = await owner.hybrid(line.split(" "));
  checkEnd(context, end, 0, ...texts);
  if (end.code !== 0) throw new Error(`stopped at 'hybrid ${line}', which the next steps need`);
  return end.output;
}

const machinesOf = ({ context }: Production): readonly Machine[] =>
  machineVendors(context.stage.lab.world).flatMap((vendor) => vendor.machines());

/** A replacement takes the disks from the old inputs, which a refresh has rewritten. */
function checkBootImages({ context }: Production): void {
  const vms = new ProxmoxCluster(context.stage.lab.world).all("vm");
  const empty = vms.filter(({ config }) => !config.options?.["scsi0"]?.includes("import-from="));
  context.check(
    "VMs without the Talos image",
    empty.map(({ vmId }) => vmId),
    [],
  );
}

/** A project of `hybrid init` gets the settings of `Pulumi.prod.yaml`, on the networks of the lab. */
async function createProject({ context, owner, vendors, accounts }: Production): Promise<void> {
  const example = readStackFile(root, "prod")
    .replaceAll(/example\.(org|net)/g, domain)
    .replace(/203\.0\.113\.\d+/, accounts.publicAddress);
  const sections = configOf(context.stage.lab.adopt(example));
  const line = `init --defaults --shape hybrid --dns cluster --domain ${domain} --email ops@${domain} --proxmox ${vendors.proxmox} --proxmox-insecure`;
  checkEnd(context, await owner.hybrid(line.split(" "), { variables: tokens }), 0, "hybrid up");
  owner.edit((file) => {
    const secrets = Object.entries(configOf(file.toString())).filter(([, one]) => isSecret(one));
    file.set("config", file.createNode({ ...sections, ...Object.fromEntries(secrets) }));
    file.setIn(["config", "hybrid:sites", "home", "proxmox", "endpoint"], vendors.proxmox);
    file.setIn(["config", "hybrid:sites", "home", "proxmox", "insecure"], true);
  });
  prepareForLab(context, owner);
}

/** Both vendors create a machine, but the providers never learn of it. */
async function killedCreation(production: Production): Promise<void> {
  const { context, owner, accounts } = production;
  const { directory } = context.stage.lab;
  accounts.withheld.add(/^POST \/v1\/servers$/).add(/^POST .*\/qemu$/);
  let hasEnded = false;
  const running = owner.hybrid(["up", "--yes"]).finally(() => (hasEnded = true));
  await context.eventually(
    "the creation has begun",
    true,
    () => hasEnded || accounts.withheld.size === 0,
    1_800,
  );
  const plugins = labProcesses(directory).filter(({ command: [file = ""] }) =>
    /(hcloud|proxmoxve)$/.test(file),
  );
  for (const { pid } of [...enginesOf(directory), ...plugins]) process.kill(pid, "SIGKILL");
  checkEnd(context, await running, 1, `hybrid recover --stack ${stack}`);
  const output = await hybrid(
    production,
    `recover --stack ${stack}`,
    "stored the address and the settings of",
    "the next deployment replaces it",
  );
  context.measure("its output", `\n${output}`);
}

async function deployment(production: Production): Promise<void> {
  const { context } = production;
  const nodes = context.stage.lab.adopted?.nodes ?? [];
  const servers = machinesOf(production).filter(({ site }) => site === "vps");
  const output = await hybrid(production, "up --yes");
  context.measure("its output", `\n${output}`);
  context.check(
    "ready nodes",
    output.match(/ {2}ready +(controlplane|worker) /g)?.length,
    nodes.length,
  );
  const machines = machinesOf(production);
  context.check("machines", machines.length, nodes.length);
  context.check(
    "servers that were ordered again",
    servers.filter(({ id }) => !machines.some((one) => one.id === id)),
    [],
  );
  checkBootImages(production);
  const vms = nodes.filter(isVm);
  context.check(
    "the system disks of the VMs",
    vms.map(({ name }) => machines.find((one) => one.name === name)?.diskMiB),
    vms.map(({ systemDiskGiB }) => systemDiskGiB * 1024),
  );
}

async function noChange(production: Production): Promise<void> {
  const { context, vendors } = production;
  const before = vendors.requests.length;
  await hybrid(production, "up", `${stack}: no changes`);
  const lines = vendors.requests.slice(before).map(requestLine);
  // The update of no server shows the permissions of the token.
  context.check(
    "requests that write",
    lines.filter((line) => !/^GET |\/servers\/0$/.test(line)),
    [],
  );
}

async function refresh(production: Production): Promise<void> {
  const { context, owner } = production;
  const env = { PULUMI_CONFIG_PASSPHRASE_FILE: passphraseFile(owner.project, stack) };
  checkEnd(
    context,
    await owner.shell(`pulumi refresh --stack ${stack} --yes --skip-preview`, env),
    0,
  );
  await noChange(production);
}

async function replacement(production: Production, node: string): Promise<void> {
  const { context } = production;
  const objects = (): readonly string[] =>
    leftovers(context.stage.lab.world)
      .map(({ what }) => what)
      .toSorted();
  const [machines, before] = [machinesOf(production), objects()];
  await hybrid(
    production,
    `replace-node ${node} --yes --delete-data`,
    `${node} is replaced and ready`,
  );
  const added = machinesOf(production).filter(({ id }) => !machines.some((one) => one.id === id));
  context.check(
    "the new machine has the address of the old one",
    added.map(({ name, addresses }) => [name, addresses]),
    [[node, machines.find(({ name }) => name === node)?.addresses]],
  );
  checkBootImages(production);
  context.check("the vendors have the same objects and volumes", objects(), before);
}

async function destruction(production: Production, foreign: readonly string[]): Promise<void> {
  const { context } = production;
  const { world, adopted } = context.stage.lab;
  const output = await hybrid(production, `destroy --confirm ${adopted?.cluster.name ?? ""}`);
  context.measure("its output", `\n${output}`);
  const [, report = ""] = output.split("asking the vendors what is left");
  const cloud = new HetznerCloud(world);
  const labels: Readonly<Record<string, string>> = { primary_ip: "address", image: "snapshot" };
  const left = [
    ...cloud.allObjects().map(({ kind, id }) => {
      const object = cloud.get(kind, id);
      return `${labels[kind] ?? kind} ${"ip" in object ? object.ip : object.name} `;
    }),
    ...new ProxmoxCluster(world).allObjects().map(({ kind, id }) => `${kind} ${id} `),
  ];
  const listed = report.replaceAll(/\s+/g, " ");
  context.check(
    "objects that are left, but not listed",
    left.filter((one) => !listed.includes(one)),
    [],
  );
  const addresses = (adopted?.nodes ?? []).flatMap((node) =>
    node.site === "vps" && node.primaryIpv4 ? `primary_ip-${node.primaryIpv4.id}` : [],
  );
  const staying = [...foreign, ...addresses];
  context.check(
    "only what the cluster has not created stays",
    leftovers(world)
      .map(({ what }) => staying.find((one) => what.includes(`${one} at `)) ?? what)
      .toSorted(),
    staying.toSorted(),
  );
}

async function run(context: DrillContext): Promise<void> {
  const { lab } = context.stage;
  const accounts = new Accounts();
  const vendors = await startVendors(lab, accounts);
  const cluster = new Cluster(root, lab, {});
  try {
    installProviders(context, lab.forOperators.env["PULUMI_HOME"] ?? "", vendors);
    const owner = new Owner(context.stage, vendors.variables);
    const production = { context, owner, vendors, accounts };
    await context.step("'hybrid init', and the production example", () =>
      createProject(production),
    );
    await context.step("a creation is killed, then 'hybrid recover'", () =>
      killedCreation(production),
    );
    await context.step("'hybrid up'", () => deployment(production));
    await context.step("it finds no change", () => noChange(production));
    const { foreign } = await addDisks(lab, cluster);
    await context.step("nor after a refresh, with attached volumes", () => refresh(production));
    for (const node of ["talos-pve-worker-0", "talos-vps-cp-1"]) {
      await context.step(`'hybrid replace-node ${node}'`, () => replacement(production, node));
    }
    await context.step("'hybrid destroy'", () => destruction(production, foreign));
    context.check("requests that are not simulated", [...accounts.unknown], []);
    const printed =
      owner.transcript +
      readFileSync(path.join(owner.project, ".tools", "log", `up-${stack}.log`), "utf8");
    context.check(
      "a token is in the output or the log",
      Object.values(tokens).some((token) => printed.includes(token)),
      false,
    );
  } finally {
    cluster.close();
    vendors.close();
  }
}

export const providers: Declaration = {
  name: "providers",
  description:
    "the real providers of Hetzner and Proxmox take the production example from a killed creation to 'hybrid destroy'",
  tools: [...ownerTools, "providers", "etcdctl"],
  run,
};
