import { type Json, type JsonObject, numberAt, objectsAt, textAt } from "../../../base/json";
import type { PulumiCli } from "../../../base/pulumi/cli";
import type { StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isPlaceholder, type PreviewStep } from "../../stack/state/candidates";
import { RecoveryError } from "../../stack/state/engine";
import { refresh, withChanges, withoutPlaceholders } from "../../stack/state/stateEdits";
import type { FindNumber } from "./vendors";

/*
 * The provider compares the program with the old outputs, and an import leaves some of them empty. To add
 * `publicNets`, it would power the server off and delete its address.
 */

/** The inputs that the provider does not read from Hetzner. */
const unreadInputs: readonly string[] = [
  "publicNets",
  "iso",
  "rescue",
  "userData",
  "sshKeys",
  "keepDisk",
  "shutdownBeforeDeletion",
  "ignoreRemoteFirewallIds",
  "allowDeprecatedImages",
];
const defaults = { keepDisk: false, shutdownBeforeDeletion: false, ignoreRemoteFirewallIds: false };
/** The plugin applies it to the outputs, so it is invalid after their change. */
const deltaKey = "__pulumi_raw_state_delta";

const netsOf = (properties: StateResource["inputs"]): readonly JsonObject[] =>
  objectsAt(properties as Json | undefined, "publicNets");

/** The inputs and outputs of an imported server, as a creation with the program's inputs stores them. */
export function withUnreadInputs(
  { inputs, outputs = {} }: Pick<StateResource, "inputs" | "outputs">,
  program: StateResource["inputs"] = {},
): Required<Pick<StateResource, "inputs" | "outputs">> {
  const given = Object.entries(program).filter(([key]) => unreadInputs.includes(key));
  const unread = withoutPlaceholders(Object.fromEntries(given)) as JsonObject;
  const read = Object.fromEntries(Object.entries(outputs).filter(([key]) => key !== deltaKey));
  const publicNets = netsOf(unread).map((net) => ({ ipv4: 0, ipv6: 0, ...net }));
  return {
    inputs: { ...inputs, ...unread },
    outputs: { ...read, ...defaults, ...unread, publicNets },
  };
}

/** The problem of a server that does not have the primary IP of the program. */
async function addressProblem(
  { urn, outputs }: StateResource,
  program: StateResource["inputs"],
  findNumber: FindNumber,
): Promise<string | undefined> {
  const [net] = netsOf(program);
  const runbook = "docs/runbooks/interrupted-run.md#a-server-has-lost-its-address";
  if (isPlaceholder(net?.["ipv4"])) return `${urn}: its primary IP does not exist. Fix: ${runbook}`;
  const wanted = numberAt(net, "ipv4");
  const address = textAt(outputs as Json | undefined, "ipv4Address");
  if (wanted === 0) return undefined;
  if (address !== "" && (await findNumber("primary_ips", address, "ip")) === wanted)
    return undefined;
  return `${urn}: expected the primary IP ${wanted}, got ${address || "no address"}. Fix: ${runbook}`;
}

/**
 * Completes the state of imported servers, also of those that another run or the owner has imported.
 *
 * @param steps of a preview after the import, in which the IDs of the addresses are known
 * @param imported URNs
 * @returns the servers that stay incomplete, each with the reason
 */
export async function completeServers(
  pulumi: PulumiCli,
  findNumber: FindNumber,
  steps: readonly PreviewStep[],
  imported: readonly string[],
  log: (line: string) => void,
): Promise<readonly string[]> {
  const servers = steps.filter(({ urn, oldState, newState }) => {
    if (newState?.type !== resourceType.server || oldState === undefined) return false;
    if (netsOf(oldState.outputs).length > 0) return false;
    return imported.includes(urn) || netsOf(newState.inputs).length > 0;
  });
  if (servers.length === 0) return [];
  // A failed update may have taken the address since the import.
  const { code, output } = await refresh(pulumi, servers);
  if (code !== 0) throw new RecoveryError(`the servers cannot be read:\n${output.trim()}`);
  const state = await pulumi.state();
  const changes = new Map<string, Partial<StateResource>>();
  const problems: string[] = [];
  for (const server of state.deployment.resources) {
    const program = servers.find(({ urn }) => urn === server.urn)?.newState?.inputs;
    if (program === undefined) continue;
    const problem = await addressProblem(server, program, findNumber);
    if (problem === undefined) changes.set(server.urn, withUnreadInputs(server, program));
    else problems.push(problem);
  }
  if (changes.size > 0) await pulumi.importState(withChanges(state, changes));
  for (const urn of changes.keys()) log(`stored the address and the settings of ${urn}`);
  return problems;
}
