import type { ChildProcess } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { defaultVersions } from "../../../../catalog/images";
import { decrypt, readIdentities } from "../../../../cli/backups/state/encryption";
import { loadBackupSettings } from "../../../../cli/backups/state/settings";
import { identityFile, passphraseFile } from "../../../../cli/stack/passphrase";
import { requiredPrivileges } from "../../../../config/model/nodes/proxmoxPrivileges";
import { Faults } from "../../../../simulation/faults";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { atlas, hostsSetting } from "../../../../simulation/proxmox/home";
import { migrateVm } from "../../../../simulation/proxmox/migration";
import { ownerPrivilegesSetting } from "../../../../simulation/proxmox/permissions";
import { changeSetting } from "../../../../simulation/settings";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { Finished } from "../../../../lab/lab";
import { enginesOf } from "../../../../lab/supervisor/labProcesses";
import { Owner, stack, prepareForLab } from "../../harness/owner";
import { type OwnerVendors, startVendors } from "../../grounds/cluster/vendors";
import { checkEnd, type Conversation } from "../../harness/hybrid";

/** Neither is contacted. A deployment refuses the domains and addresses of the documentation. */
const domain = "first-cluster.test";
const publicAddress = "5.6.7.8";

const hetznerToken = "FirstClusterDrill".padEnd(64, "0");
const proxmoxToken = "hybrid@pve!pulumi=00000000-0000-4000-8000-00000000f1c1";

const snapshotQuestion = "Create it? [yes/no]";
const deploymentQuestion = "EUR a month? [yes/no]";

interface FirstCluster {
  readonly context: DrillContext;
  readonly owner: Owner;
  readonly cloud: HetznerCloud;
  readonly vendors: OwnerVendors;
  /** The tokens that Hetzner knows. */
  readonly tokens: Record<string, "read" | "read and write">;
}

/** The kinds of all objects at Hetzner. */
const kindsAt = (cloud: HetznerCloud): readonly string[] =>
  cloud.allObjects().map(({ kind }) => kind);

const yes = (command: ChildProcess): unknown => command.stdin?.write("yes\n");
const ctrlC = (command: ChildProcess): unknown => command.kill("SIGINT");

/** The content of each state backup, the oldest first. */
async function backups({ project }: Owner): Promise<readonly string[]> {
  const { remote = "" } = await loadBackupSettings(project, {}, "list");
  const identities = await readIdentities(readFileSync(identityFile(project), "utf8"));
  const files = existsSync(remote)
    ? readdirSync(remote, { recursive: true, encoding: "utf8" })
    : [];
  const archives = files.filter((file) => file.endsWith(".age")).sort();
  return Promise.all(
    archives.map((file) => decrypt(readFileSync(path.join(remote, file)), identities)),
  );
}

/** Runs a command with a token that Hetzner does not know, one that is read-only, and a Proxmox role with a gap. */
async function refusals(
  { context, cloud, tokens }: FirstCluster,
  command: () => Promise<Finished>,
  texts: readonly [string, string],
  code: number,
): Promise<void> {
  Reflect.deleteProperty(tokens, hetznerToken);
  checkEnd(context, await command(), code, texts[0]);
  tokens[hetznerToken] = "read";
  checkEnd(context, await command(), code, texts[1]);
  tokens[hetznerToken] = "read and write";
  const privileges = requiredPrivileges.filter((privilege) => privilege !== "VM.PowerMgmt");
  changeSetting(cloud.store, ownerPrivilegesSetting, privileges);
  checkEnd(context, await command(), 1, '--privs "VM.PowerMgmt"');
  changeSetting(cloud.store, ownerPrivilegesSetting, requiredPrivileges);
  context.check("Hetzner has no object", kindsAt(cloud), []);
}

async function init(first: FirstCluster): Promise<void> {
  const { context, owner, vendors } = first;
  const args = [
    ["init", "--defaults", "--shape", "hybrid", "--dns", "cluster", "--domain", domain],
    ["--email", `ops@${domain}`, ...vendors.proxmoxOptions],
  ].flat();
  const variables = { HCLOUD_TOKEN: hetznerToken, PROXMOX_VE_API_TOKEN: proxmoxToken };
  const command = (at?: Conversation["at"]): Promise<Finished> =>
    owner.hybrid(args, { variables, ...(at && { at }) });
  await refusals(first, command, ["Hetzner does not know the token", "the token is read-only"], 2);
  checkEnd(context, await command({ "Going on with": ctrlC }), 130, "Interrupted");
  checkEnd(context, await command(), 0, "hybrid up");
  prepareForLab(context, owner);
}

async function snapshot({ context, owner, cloud }: FirstCluster): Promise<void> {
  checkEnd(context, await owner.hybrid(["up"]), 1, snapshotQuestion, "add --yes");
  context.check("without an answer, Hetzner has no object", kindsAt(cloud), []);

  const faults = new Faults(cloud.store);
  const duringDownload = (act: (command: ChildProcess) => unknown): Promise<Finished> =>
    owner.hybrid(["up", "--yes", "--verbose"], {
      variables: { SLOW_DOWNLOAD: "true" },
      at: { "# Step 7": act },
    });
  faults.inject({ vendor: "hetzner", operation: "delete_server", kind: "locked", times: 1 });
  checkEnd(
    context,
    await duringDownload(ctrlC),
    130,
    "deleting the temporary server",
    "nothing was deployed",
  );
  context.check(
    "Ctrl-C leaves no server, although it was locked",
    [kindsAt(cloud), faults.pending()],
    [[], []],
  );

  const refusal = faults.inject({
    vendor: "hetzner",
    operation: "delete_server",
    kind: "serverError",
    times: "until removed",
  });
  checkEnd(
    context,
    await duringDownload(ctrlC),
    130,
    "may still exist at Hetzner, and costs money",
  );
  context.check("the server exists", kindsAt(cloud).includes("server"), true);
  faults.remove(refusal);

  const labels = { "apricote.de/created-by": "hcloud-upload-image" };
  const foreign = cloud.add("ssh_key", { name: "hcloud-upload-image-other", labels });
  faults.inject({
    vendor: "hetzner",
    operation: "create_server",
    kind: "stockExhausted",
    times: 1,
  });
  const editAndAgree = (command: ChildProcess): void => {
    owner.edit((file) => {
      file.setIn(["config", "hybrid:certificates", "email"], `admin@${domain}`);
    });
    yes(command);
  };
  const at = { [snapshotQuestion]: yes, [deploymentQuestion]: editAndAgree };
  checkEnd(
    context,
    await owner.hybrid(["up"], { at }),
    1,
    "\nCost\n",
    "Plan guard: accepted",
    `Pulumi.${stack}.yaml: changed during this run`,
  );
  context.check("only the snapshot and the key of another upload exist", kindsAt(cloud), [
    "image",
    "ssh_key",
  ]);
  cloud.delete("ssh_key", foreign.id);
}

async function brokenChart({ context, owner, cloud }: FirstCluster): Promise<void> {
  const files = {
    "index.ts": `import * as k8s from "@pulumi/kubernetes";
export default ({ inCluster }: { inCluster: object }) => {
  new k8s.helm.v3.Release("notes", { chart: "./custom/notes", version: "1.0.0", namespace: "notes" }, inCluster);
};`,
    "notes/Chart.yaml": "{ apiVersion: v2, name: notes, version: 1.0.0 }",
    "notes/templates/all.yaml": '{{ required "set a title" .Values.title }}',
  };
  const custom = path.join(owner.project, "custom");
  mkdirSync(path.join(custom, "notes", "templates"), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(custom, name), text);
  checkEnd(context, await owner.hybrid(["up", "--yes"]), 1, "set a title", "Nothing was deployed");
  context.check("Hetzner has only the snapshot", kindsAt(cloud), ["image"]);
  rmSync(custom, { recursive: true });
}

/** The first run that reaches the applications. */
async function wrongImage({ context, owner }: FirstCluster): Promise<void> {
  const setVersion = (version: string): unknown =>
    owner.edit((file) => {
      const common = { site: "home", user: 1_000, port: 8080 };
      file.setIn(
        ["config", "hybrid:apps"],
        [
          { ...common, name: "wiki", image: `ghcr.io/me/wiki:${version}`, volumes: { "/data": 1 } },
          { ...common, name: "blog", image: `ghcr.io/me/blog:${version}` },
        ],
      );
    });
  setVersion("1.0.404");
  const end = await owner.hybrid(["up", "--yes"]);
  checkEnd(context, end, 1, 'got "ghcr.io/me/wiki:1.0.404"', 'got "ghcr.io/me/blog:1.0.404"');
  const isExplained = /^pod wiki\/.*: not found$[^]*stopped waiting/m.test(end.output);
  context.check("the pod's reason is shown during the wait", isExplained, true);
  context.check("the state needs a recovery", end.output.includes("hybrid recover"), false);
  context.measure("its output", `\n${end.output.slice(end.output.indexOf("deploying"))}`);
  setVersion("1.0.0");
}

async function incompleteRuns({ context, owner, cloud }: FirstCluster): Promise<void> {
  const up = (at: NonNullable<Conversation["at"]>): Promise<Finished> =>
    owner.hybrid(["up", "--yes", "--verbose"], { at });
  checkEnd(context, await up({ "previewing …": ctrlC }), 130, "interrupted: nothing was deployed");

  const interrupted = await up({ [`Secrets ${stack}-auth created`]: ctrlC });
  checkEnd(context, interrupted, 130, "the deployment is incomplete", "the state is backed up");
  const [first = ""] = await backups(owner);
  context.check(
    "the backup has the machine secrets",
    first.includes("talos:machine/secrets:Secrets"),
    true,
  );

  const faults = new Faults(cloud.store);
  const soldOut = faults.inject({
    vendor: "hetzner",
    operation: "create_server",
    kind: "stockExhausted",
    times: "until removed",
  });
  checkEnd(
    context,
    await owner.hybrid(["up", "--yes"]),
    1,
    "resource_unavailable",
    "the state is backed up",
  );
  context.check("the failed run has its backup", (await backups(owner)).length, 2);
  faults.remove(soldOut);

  const killEngine = (): void => {
    for (const { pid } of enginesOf(context.stage.lab.directory)) process.kill(pid, "SIGKILL");
  };
  const recover = `hybrid recover --stack ${stack}`;
  checkEnd(context, await up({ "creating (0s)": killEngine }), 1, recover);
  checkEnd(context, await owner.hybrid(["up", "--yes"]), 1, "PROBLEM  lock", "hybrid recover");
  checkEnd(context, await owner.hybrid(recover.split(" ").slice(1)), 0);
}

async function deployment({ context, owner, cloud }: FirstCluster): Promise<void> {
  const end = await owner.hybrid(["up"], { at: { [deploymentQuestion]: yes } });
  const glue = cloud.all("primary_ip").map(({ ip }) => `.${domain}  ${ip}\n`);
  checkEnd(context, end, 0, `delegate ${domain}`, ...glue, "hybrid sheet");
  context.check(
    "nodes that the result shows as ready",
    end.output.match(/ {2}ready +(controlplane|worker) /g)?.length,
    4,
  );
  context.check("it offers the verification", end.output.includes("hybrid verify"), true);
  context.check("snapshots", cloud.all("image").length, 1);
  context.measure("its output", `\n${end.output}`);
  const written = ["kubeconfig", "talosconfig"].map((file) =>
    existsSync(path.join(owner.project, file)),
  );
  context.check("kubeconfig and talosconfig exist", written, [true, true]);

  const before = await backups(owner);
  context.check(
    "the last backup has the whole state",
    before.at(-1)?.includes("hybrid:dns:GaleraDns"),
    true,
  );
  const again = await owner.hybrid(["up"]);
  checkEnd(context, again, 0, `${stack}: no changes`);
  context.check("the second run asks nothing", again.output.includes("[yes/no]"), false);
  context.check("it adds no backup", (await backups(owner)).length, before.length);
}

async function changedByHand({ context, owner }: FirstCluster): Promise<void> {
  const kubeconfig = readFileSync(path.join(owner.project, "kubeconfig"), "utf8");
  const client = ApiClient.fromKubeconfig(kubeconfig);
  const deploymentOf = (name: string) =>
    ({ apiVersion: "apps/v1", kind: "Deployment", namespace: name, name }) as const;
  try {
    await client.delete(deploymentOf("blog"), { isForced: true });
    await client.patch(deploymentOf("wiki"), { spec: { replicas: 0 } });
  } finally {
    client.close();
  }
  const refresh = `hybrid up --stack ${stack} --refresh`;
  checkEnd(context, await owner.hybrid(["status"]), 1, "MISSING", "scaled down to 0", refresh);
  const end = await owner.hybrid([...refresh.split(" ").slice(1), "--yes"]);
  checkEnd(context, end, 0, "reading the objects of the cluster", `Cluster ${stack}: healthy`);
}

async function changes({ context, owner, cloud }: FirstCluster): Promise<void> {
  const undo = owner.edit((file) => {
    file.setIn(["config", "hybrid:nodes", 3, "cores"], 6);
  });
  const overrides = path.join(owner.project, "plan-guard.yaml");
  writeFileSync(
    overrides,
    "- { resource: a, rule: volume, reason: it is not used, expires: 2026-01-01 }",
  );
  checkEnd(
    context,
    await owner.hybrid(["up"]),
    1,
    "Plan guard: accepted",
    "expired after 2026-01-01",
    "nothing was deployed",
  );
  rmSync(overrides);
  undo();

  const proxmox = new ProxmoxCluster(cloud.store);
  changeSetting(cloud.store, hostsSetting, [atlas, { ...atlas, name: "boreas" }]);
  // The control plane: the local disk of wiki keeps the worker on its host.
  migrateVm(proxmox, Math.min(...proxmox.all("vm").map(({ vmId }) => vmId)), "boreas");
  checkEnd(context, await owner.hybrid(["up"]), 0, "stored the new Proxmox host of", "no changes");

  owner.edit((file) => {
    const next = defaultVersions.talos.replace(/\d+$/, (patch) => `${Number(patch) + 1}`);
    file.setIn(["config", "hybrid:cluster", "talosVersion"], next);
  });
  checkEnd(
    context,
    await owner.hybrid(["up", "--yes"]),
    1,
    "created the snapshot",
    "hybrid upgrade",
  );
}

async function run(context: DrillContext): Promise<void> {
  const { world } = context.stage.lab;
  const tokens: FirstCluster["tokens"] = { [hetznerToken]: "read and write" };
  const accounts = { hetznerTokens: tokens, proxmoxTokens: [proxmoxToken], publicAddress };
  const vendors = await startVendors(context.stage.lab, accounts);
  try {
    const owner = new Owner(context.stage, vendors.variables);
    const first = { context, owner, vendors, tokens, cloud: new HetznerCloud(world) };
    await context.step("'hybrid init' refuses wrong tokens, and continues after Ctrl-C", () =>
      init(first),
    );
    await context.step("'hybrid up' refuses wrong tokens", () =>
      refusals(first, () => owner.hybrid(["up", "--yes"]), ["is invalid", "is read-only"], 1),
    );
    await context.step("it creates the snapshot, and leaves no server", () => snapshot(first));
    await context.step("it orders no server while a chart is broken", () => brokenChart(first));
    await context.step("it is interrupted, fails, and is killed", () => incompleteRuns(first));
    await context.step("it stops waiting for a wrong image", () => wrongImage(first));
    await context.step("it deploys, then finds no change", () => deployment(first));
    await context.step("it restores what was changed by hand", () => changedByHand(first));
    await context.step(
      "it warns of an expired override, follows a moved VM, and leaves a new Talos to 'hybrid upgrade'",
      () => changes(first),
    );
    const passphrase = readFileSync(passphraseFile(owner.project, stack), "utf8").trim();
    const printed =
      owner.transcript +
      readFileSync(path.join(owner.project, ".tools", "log", `up-${stack}.log`), "utf8");
    const leaked = [hetznerToken, proxmoxToken, passphrase].filter((secret) =>
      printed.includes(secret),
    );
    context.check("secrets in the output or the log", leaked.length, 0);
    const temporary = readdirSync(context.stage.lab.forOperators.env["TMPDIR"] ?? "");
    const left = temporary.filter((name) => /^(kubeconfig\d|hybrid-)/.test(name));
    context.check("temporary files of the plugins", left, []);
    context.check("stack traces", printed.match(/^ +at .*:\d+:\d+\)?$/gm), null);
  } finally {
    vendors.close();
  }
}

export const firstCluster: Declaration = {
  name: "first-cluster",
  description:
    "'hybrid init' and 'hybrid up', with wrong tokens, Ctrl-C, a killed run and a wrong image: a cluster runs",
  tools: ownerTools,
  run,
};
