import { charts } from "../../../../catalog";
import { messageOf } from "../../../../base/messageOf";
import { stackNames } from "../../../../base/pulumi/stackNames";
import { deployedOwnerId } from "../../../../config/deployed/state/dnsOwner";
import { isInCode } from "../../../../config/problems/wording";
import { deploy } from "../../../deploy/up/deploy";
import { nameOf } from "../../../stack/cluster/objects";
import { stopForProgram } from "../../../stack/project/writeSettings";
import { nodesOf, openStack, type RestoreRun, usePassphrase } from "../context";
import { checkedPlan } from "../machines";
import { applyEdits } from "../stackEdits";
import { lossRunbook } from "../verdict";

const ownerIdKey = "dns.provider.ownerId";

/** Two instances with one owner ID would undo each other's changes. */
async function stopExternalDns(old: RestoreRun): Promise<void> {
  const { cluster } = await nodesOf(old);
  const deployments = `/apis/apps/v1/namespaces/${charts.providerExternalDns.namespace}/deployments`;
  for (const name of (await cluster.list(deployments)).map(nameOf)) {
    if (!name.includes(charts.providerExternalDns.release)) continue;
    const body = { spec: { replicas: 0 } };
    await cluster.patch(`${deployments}/${name}`, body);
  }
}

/** After a question, the records at a DNS provider lead to the new cluster. The owner changes all others. */
export async function takeOverDns(run: RestoreRun, movedFrom: string): Promise<void> {
  const { directory, stack, settings, options, progress, terminal } = run;
  const { provider } = settings.dns;
  // A program gets the old ID by its owner's edit, between two runs.
  if (provider === undefined || (provider.ownerId !== undefined && !isInCode())) return;
  const later = `The DNS records still lead to ${movedFrom}. To take them over: ${lossRunbook}#move-to-another-stack`;
  // A restore from the sheet of the new stack lacks the old one.
  if (!stackNames(directory).includes(movedFrom)) {
    if (provider.ownerId === undefined) progress.say(later);
    return;
  }
  const old = await openStack(run, movedFrom);
  const { dns } = old.settings;
  let ownerId: string;
  try {
    const zones = provider.zones.filter((zone) => dns.provider?.zones.includes(zone));
    if (zones.length === 0) return;
    ownerId = deployedOwnerId(
      old.settings,
      (await old.pulumi.decryptedState()).deployment.resources,
    );
    if ((provider.ownerId ?? ownerId) !== ownerId) return;
    const question = `The data is back. Point the records in ${zones.join(", ")} to ${stack}, and delete those that only ${movedFrom} serves?`;
    if (options.yes) progress.say(`${question} yes`);
    else if (!(await terminal.confirm(question))) {
      progress.say(`${later}, with the owner ID ${ownerId}`);
      return;
    }
    stopForProgram(run, [{ path: ownerIdKey, value: ownerId }]);
    await stopExternalDns(old).catch((error: unknown) => {
      progress.say(
        `warning: ExternalDNS of ${movedFrom} was not stopped, and takes the records back if it runs: ${messageOf(error)}`,
      );
    });
  } finally {
    await usePassphrase(run);
  }
  await applyEdits(run, {
    changes: [{ path: ownerIdKey, value: ownerId }],
    secrets: {},
  });
  const edited = await openStack(run);
  await deploy(edited, { warnings: [], plan: await checkedPlan(edited, true) });
  run.state.forget();
}
