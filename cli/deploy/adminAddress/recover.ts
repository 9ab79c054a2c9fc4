import { takeFailedConnections } from "../../../components/shared/kubernetes/failedConnections";
import { contains } from "../../../base/cidr";
import { FixableError } from "../../../base/fixableError";
import { type Json, textAt } from "../../../base/json";
import type { ExportedState } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { settingsPlace } from "../../../config/problems/wording";
import { NotYet } from "../../base/wait";
import { connectionError } from "../../health/doctor/reachability";
import { readForEdit, writeSettings } from "../../stack/project/writeSettings";
import type { UpContext } from "../up/context";
import { addressTowards, isAdmitted, refusalFix, refusalText, talosPort } from "./diagnosis";
import { admits, changeAdminRules, readFirewall, withAdminChange } from "./firewall";
import { askForChoice, type AddressChoice } from "./question";
import { withAdminCidr } from "./stackFileEdit";

/* `hybrid up` cannot deploy a new admin address through a firewall that refuses it, so it opens the firewall first. */

const openingSeconds = 30;

const isAnyReachable = (servers: readonly string[]): Promise<boolean> =>
  Promise.any(
    servers.map(async (address) => {
      if ((await connectionError(address, talosPort)) !== undefined) throw new Error(address);
      return true;
    }),
  ).catch(() => false);

/** The addresses of the servers if none of them accepts a connection; otherwise none. */
export async function silentServers({ deployment }: ExportedState): Promise<readonly string[]> {
  const servers = deployment.resources
    .filter(({ urn }) => urn.includes(`${resourceType.talosNode}$${resourceType.server}::`))
    .map(({ outputs }) => textAt(outputs as Json | undefined, "ipv4Address"))
    .filter(Boolean);
  return (await isAnyReachable(servers)) ? [] : servers;
}

function editStackFile(context: UpContext, cidr: string, { replaced }: AddressChoice): void {
  const text = withAdminCidr(readForEdit(context).text, cidr, replaced);
  if (text === undefined) {
    throw new FixableError(
      "hybrid:network.adminCidrs: expected a plain list without anchors. Nothing was changed",
      `add ${cidr} to it in ${settingsPlace(context.stack)}, and run the command again`,
    );
  }
  writeSettings(context, text);
}

/** @returns undefined if the owner does not agree, and the cluster can be deployed without its servers */
async function choiceFor(context: UpContext, address: string): Promise<AddressChoice | undefined> {
  const { stack, settings, progress, terminal } = context;
  const { adminCidrs } = settings.network;
  const refusal = refusalText(address, adminCidrs);
  const canAsk = terminal.isInteractive;
  if (canAsk) progress.say(`${refusal}.`);
  const choice = canAsk ? await askForChoice(terminal, adminCidrs, `${address}/32`) : undefined;
  if (choice !== undefined) return choice;
  // The note at the end of the command would repeat this.
  takeFailedConnections();
  const text = `${canAsk ? "the address was not changed" : refusal}. ${refusalFix(stack, address)}`;
  if (settings.nodes.some(({ site, role }) => site === "vps" && role === "controlplane")) {
    throw new Error(`${text}\nNothing was deployed.`);
  }
  progress.say(`warning: ${text}`);
  return undefined;
}

/**
 * Opens the firewall to this machine, if that is why no server answers. An address that the stack file lacks needs an
 * answer on a terminal, also with `--yes`: the machine may be a runner, or in a hotel.
 *
 * @returns whether the firewall has changed, and perhaps the stack file
 */
export async function recoverAccess(
  context: UpContext,
  servers: readonly string[],
): Promise<boolean> {
  const { stack, settings, progress, interruption } = context;
  const { deployment } = await context.state.overview();
  const resource = deployment.resources.find(({ urn }) =>
    urn.includes(`${resourceType.hybridCluster}$${resourceType.firewall}::`),
  );
  const address = await addressTowards(servers, interruption);
  if (resource?.id === undefined || address === undefined) return false;
  const { id } = resource;
  const project = context.hetzner;
  // A firewall that cannot be read explains nothing.
  const firewall = await readFirewall(project, id).catch(() => undefined);
  if (firewall === undefined || admits(firewall, address)) return false;

  const { adminCidrs, kubernetesCidrs } = settings.network;
  const cidr = adminCidrs.find((adminCidr) => contains(adminCidr, address)) ?? `${address}/32`;
  let choice: AddressChoice | undefined = {};
  if (isAdmitted(adminCidrs, address)) {
    await context.terminal.requireConsent(
      `The firewall at Hetzner refuses this machine. Open it to ${cidr}, which the stack file lists?`,
      context.consent,
    );
  } else {
    choice = await choiceFor(context, address);
    if (choice === undefined) return false;
    editStackFile(context, cidr, choice);
  }
  const { replaced } = choice;
  await progress.phase("opening the firewall", async () => {
    const removed = kubernetesCidrs.includes(replaced ?? "") ? undefined : replaced;
    await changeAdminRules(project, id, { added: cidr, removed });
    const pulumi = context.pulumi.with({ interrupts: "nobody" });
    await pulumi.importState(
      withAdminChange(await pulumi.state(), resource.urn, { added: cidr, removed }),
    );
    // The checks that follow report servers that stay silent.
    await context.wait
      .until(async () => (await isAnyReachable(servers)) || new NotYet(), {
        what: "the firewall",
        seconds: openingSeconds,
        pollSeconds: 1,
      })
      .catch(() => {
        interruption.throwIfAborted();
      });
  });
  takeFailedConnections();
  progress.say(`${settingsPlace(stack)} and the firewall admit ${cidr}`);
  return true;
}
