import type { ClusterSettings, HybridClusterInputs } from "../../../../api";
import { defaultVersions } from "../../../../catalog/images";
import {
  schematic,
  snapshotLabels,
} from "../../../../components/talosNode/machineConfig/schematic";
import { type Json, valueAt } from "../../../../base/json";
import { guestAgent } from "../../../../config/model/nodes/talosExtensions";
import type { HeldVersions } from "../../../../config/deployed/state/upgradeRun";
import { newestTalos, previousTalos } from "../../../../catalog/talosVersions";
import { addSnapshot } from "../../../../simulation/hetzner/catalogue";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { recordsOf } from "../../../../simulation/talos/records";
import { homeAddress } from "../../grounds/cluster/drillLab";
import { machinesOf, versionsOf } from "../../grounds/cluster/observer";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import type { Typed } from "../../harness/owner";
import type { Variables } from "../../harness/runbooks/runCommands";
import { Project } from "./project";

const names = ["vps-0", "vps-1", "vps-2"] as const;
const vps = { site: "vps", role: "controlplane", serverType: "cx33", localPathGiB: 20 } as const;
const [oldKubernetes, newKubernetes] = ["v1.35.4", defaultVersions.kubernetes];

interface Change {
  readonly talosVersion?: string;
  readonly kubernetesVersion?: string;
  readonly upgrade?: HeldVersions;
  readonly vault?: ClusterSettings["vault"];
}

/** Without a change, those of the upgraded cluster. */
function argsOf({ stage }: DrillContext, change: Change = {}): HybridClusterInputs {
  const { talosVersion = newestTalos, kubernetesVersion = newKubernetes, upgrade, vault } = change;
  const gate = { pollSeconds: 0.2, settleSeconds: 0.2 };
  const secrets = Object.entries(stage.lab.secrets).map(
    ([key, value]) => [key.replace("hybrid:", ""), value] as const,
  );
  return {
    settings: {
      cluster: { name: "demo", talosVersion, kubernetesVersion, gate },
      network: { adminCidrs: [`${homeAddress}/32`] },
      sites: { vps: { location: "fsn1" } },
      nodes: names.map((name) => ({ name, ...vps })),
      certificates: { email: "ops@example.org" },
      vault,
    },
    secrets: Object.fromEntries(secrets),
    upgrade,
  };
}

async function deploy(context: DrillContext, project: Project, change: Change): Promise<void> {
  requireEnd(context, await project.inline(argsOf(context, change)), 0, "hybrid-cluster@");
}

async function checkUnchanged(context: DrillContext, project: Project): Promise<void> {
  const { code, output } = await project.inline(argsOf(context), { previews: false });
  const isUnchanged = code === 0 && /^Resources:\s+\d+ unchanged$/m.test(output);
  context.check("no resource changes", isUnchanged || output, true);
}

/** Checks the message of the rejected promise, and that the host has exited by itself. */
function checkRejection(
  context: DrillContext,
  { code, output }: Typed,
  ...texts: readonly string[]
): void {
  const message = output.slice(Math.max(0, output.indexOf("rejected: ")));
  checkEnd(context, { code, output: message }, 2, ...texts);
}

function createSnapshot({ stage }: DrillContext, version: string): void {
  addSnapshot(
    new HetznerCloud(stage.lab.world),
    snapshotLabels(version, schematic([guestAgent]).id),
  );
}

const valuesOf = ({ stage }: DrillContext, NODE: string): Variables => ({
  NODE,
  NODE_ADDRESS: machinesOf(stage).find(({ name }) => name === NODE)?.addresses.internal ?? "",
});

const awaitVault = (context: DrillContext, project: Project): Promise<void> =>
  context.eventually("Vault has three ready pods", "3", () =>
    project.type("kubectl -n vault get statefulset -o 'jsonpath={.items[0].status.readyReplicas}'"),
  );

/** The simulated Talos has no events, by which `talosctl upgrade` waits for the reboot. */
const waitingForReboot = `talosctl() {
  command talosctl "$@" --wait=false
  until kubectl get node "$NODE" -o wide | grep -F '(${newestTalos})'; do sleep 1; done
}`;

async function upgradeTalos(context: DrillContext, project: Project): Promise<void> {
  const { stage } = context;
  await project.run("components#snapshot", valuesOf(context, names[0]));
  const change = { kubernetesVersion: oldKubernetes, upgrade: {} };
  const early = await project.inline(argsOf(context, change));
  checkRejection(context, early, "settings.sites.vps.image: Hetzner has no Talos snapshot");
  createSnapshot(context, newestTalos);
  await deploy(context, project, change);
  context.check("no node has rebooted", versionsOf(stage)[0], [previousTalos]);
  const images = JSON.parse(await project.type("pulumi stack output installers")) as Variables;
  for (const name of names) {
    const values = { ...valuesOf(context, name), IMAGE: images[name] ?? "" };
    await project.run("components#upgrade", values, waitingForReboot);
  }
  context.check("every node runs the new Talos", versionsOf(stage)[0], [newestTalos]);
}

async function upgradeKubernetes(context: DrillContext, project: Project): Promise<void> {
  const [old, next] = [oldKubernetes, newKubernetes];
  const stepTo = async (upgrade: HeldVersions, versions: readonly string[]): Promise<void> => {
    const hasPack = upgrade.controllers === undefined;
    requireEnd(
      context,
      await project.inline(argsOf(context, { upgrade }), { previews: false, hasPack }),
      0,
      "updated",
    );
    const running = versionsOf(context.stage).slice(1).flat();
    context.check("API servers, controllers and kubelets", running, versions);
  };
  await stepTo({ controllers: old, kubelet: old }, [next, old, old]);
  await stepTo({ kubelet: old }, [next, next, old]);
  // Only a hook sees the held kubelet. Outside of its run, it would word its message for a stack file.
  const early = await project.inline(argsOf(context));
  checkRejection(context, early, "before hook", "settings.cluster.kubernetesVersion: 'hybrid up'");
  await stepTo({}, [next, next, next]);
}

async function replaceNode(context: DrillContext, project: Project): Promise<void> {
  const { world } = context.stage.lab;
  const servers = (): readonly number[] =>
    names.map(
      (name) => new HetznerCloud(world).all("server").find((one) => one.name === name)?.id ?? 0,
    );
  const [before, values] = [servers(), valuesOf(context, names[0])];
  const members = (): unknown => recordsOf(world).clusters.entries()[0]?.[1].members.length;
  for (const step of ["drain", "list-volumes", "give-up-volumes", "leave"])
    await project.run(`replace-control-planes#${step}`, values);
  await context.eventually("two etcd members are left", 2, members);
  await project.run("components#unprotect", values);
  await project.run("components#replace", values);
  const isNew = servers().map((id) => !before.includes(id));
  context.check("only this server is new", isNew, [true, false, false]);
  context.check("etcd has three members", members(), 3);
}

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  await stage.lab.start();
  const project = new Project(context);
  createSnapshot(context, previousTalos);

  await context.step("an inline program deploys three servers and Vault", async () => {
    const versions = { talosVersion: previousTalos, kubernetesVersion: oldKubernetes };
    await deploy(context, project, versions);
    await project.run("components#credentials");
    await awaitVault(context, project);
  });
  await context.step("upgrade Talos", () => upgradeTalos(context, project));
  await context.step("upgrade Kubernetes", () => upgradeKubernetes(context, project));

  await context.step("another storage backend of Vault is refused", async () => {
    const resources = async (): Promise<string> => {
      const state = await project.type("pulumi stack export --show-secrets");
      return JSON.stringify(valueAt(JSON.parse(state) as Json, "deployment", "resources"));
    };
    const before = await resources();
    const args = argsOf(context, { vault: { storage: { backend: "postgresql" } } });
    for (const previews of [true, false])
      checkRejection(
        context,
        await project.inline(args, { previews }),
        "settings.vault.storage.backend",
        "without its data",
      );
    context.check("the state is unchanged", (await resources()) === before, true);
  });

  await context.step("an update without the argument 'upgrade'", () =>
    checkUnchanged(context, project),
  );
  await context.step("replace the first control plane", async () => {
    await replaceNode(context, project);
    await awaitVault(context, project);
    await checkUnchanged(context, project);
  });
}

export const components: Declaration = {
  name: "components",
  description:
    "an inline program without a stack file deploys, upgrades, keeps the data of Vault and replaces a node",
  tools: ["cluster", "kubectl", "talosctl", "etcdctl"],
  run,
};
