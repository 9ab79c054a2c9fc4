import { stringify } from "yaml";
import type { ClientCredentials } from "../../../components/shared/certificates/clientCertificate";
import {
  administratorCredentials,
  decoded,
} from "../../../components/shared/certificates/credentials";
import { linkRefusals, refusalText } from "../../../components/talosNode/machines/own/installation";
import { FixableError } from "../../../base/fixableError";
import { dnsLabel } from "../../../config/sections/values/formats";
import type { MachineNode } from "../../../config/model/nodes/topology";
import { formatValue } from "../../../config/problems/problem";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import { validate } from "../../../platform/settings/validate";
import { isRecord, textOrEmpty, valueAt } from "../../../base/values";
import { features } from "../../../platform/features";
import { isInCode, settingsPlace } from "../../../config/problems/wording";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { once } from "../../base/once";
import { Interview } from "../../deploy/interview/interview";
import {
  askHardware,
  askMachine,
  bootSteps,
  extensionsFor,
  lanOf,
} from "../../deploy/interview/machine";
import { authoritiesIn } from "../../stack/cluster/fromState";
import type { Invocation } from "../../stack/command";
import { indentedLines, withNode } from "../../stack/project/stackEdit";
import { mayBeDeployed } from "../../stack/selectStack";
import { talosVersionsOf } from "../../stack/state/talosVersions";
import { readForEdit, writeSettings } from "../../stack/project/writeSettings";
import { readStack } from "../../stack/readStack";
import { askShareDisk, type Change, type DiskOptions, newDataDisk } from "./addDisk";
import { diskLines } from "./disks";
import type { Target } from "./format";

type Options = DiskOptions &
  Readonly<Record<"name" | "role" | "disk" | "volumesGib", string | undefined>> & {
    readonly erase: readonly string[];
    readonly yes: boolean;
  };

/** An entry as it is written. The file may be invalid: two of three control planes are. */
type Written = Partial<MachineNode> & { readonly name?: string };

/** @param workerCount how many of the last nodes are TalosNodes, which are members of no quorum */
function newEntry(
  nodes: readonly Written[],
  workerCount: number,
  cluster: string,
  options: Options,
): Written {
  const isControlPlane =
    (options.role ??
      (nodes.some(({ role }) => role === "controlplane") ? "worker" : "controlplane")) ===
    "controlplane";
  const listed = nodes.slice(0, nodes.length - workerCount);
  const atHome = listed.filter(({ site }) => site === "home");
  const names = Array.from({ length: nodes.length + 1 }, (_, index) => `${cluster}-home-${index}`);
  // Beside two VPS, the first home node is the third member of Vault.
  const isMember = isControlPlane || (atHome.length === 0 && listed.length === 2);
  return {
    name:
      options.name ??
      names.find((candidate) => !nodes.some(({ name }) => name === candidate)) ??
      "",
    site: "home",
    role: isControlPlane ? "controlplane" : "worker",
    ...(isControlPlane && { workloads: true }),
    ...(isMember && { localPathGiB: 20 }),
  };
}

/** The index of the entry that gets this hardware; -1 for a new one. */
function entryIndex(nodes: readonly Written[], address: string, { name, role }: Options): number {
  if (name !== undefined && !dnsLabel.safeParse(name).success)
    throw new UsageError(
      `--name: expected lower-case letters, digits and '-', got ${formatValue(name)}`,
      "give another name",
    );
  const index = nodes.findIndex((node) =>
    name === undefined ? node.address === address : node.name === name,
  );
  const [entry, otherNode] = [
    nodes[index],
    nodes.find((node, at) => at !== index && node.address === address),
  ];
  if (otherNode !== undefined)
    throw new UsageError(
      `${address}: is the address of the node ${otherNode.name ?? ""}`,
      `give the machine another address, or add --name ${otherNode.name ?? ""}`,
    );
  if (entry !== undefined && (entry.site !== "home" || entry.vmId !== undefined))
    throw new UsageError(
      `${entry.name ?? ""}: is a server or a VM, and cannot become a machine`,
      "give the machine another name and address",
    );
  if (entry !== undefined && role !== undefined && role !== entry.role)
    throw new UsageError(
      `--role: ${entry.name ?? ""} is a ${entry.role ?? "node"}, got ${role}`,
      "remove the option",
    );
  return index;
}

/** The shares as they are written. */
function sharesIn(sections: Readonly<Record<string, unknown>>): readonly AnyShare[] {
  const named = Object.entries(sections["shares"] ?? {}).map(([name, share]) => ({
    ...(share as AnyShare),
    name,
  }));
  const all: readonly AnyShare[] = [
    ...(isRecord(sections["sharedStorage"]) ? [sections["sharedStorage"]] : []),
    ...named,
  ];
  return all.map((share) => ({
    ...share,
    filesystem: textOrEmpty(share.filesystem).toLowerCase() || undefined,
  }));
}

function withEntry(text: string, index: number, node: Written): Pick<Change, "lines" | "edited"> {
  const lines = stringify([node], { lineWidth: 0, defaultStringType: "PLAIN" })
    .replace(/(mac: )([\da-f:]+)$/m, '$1"$2"')
    .trimEnd()
    .split("\n");
  // A program gets its edit as code.
  return {
    lines: isInCode() ? [] : indentedLines(lines, 2),
    edited: withNode(text, index, node, lines),
  };
}

function refuseOptions(options: Options, isNode: boolean): void {
  const { disk, volumesGib, erase, filesystem, format, share } = options;
  const ofNew = { disk, "volumes-gib": volumesGib, erase: erase[0] };
  const others = isNode ? ofNew : { filesystem, format, share };
  const [flag] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined && isNode)
    throw new UsageError(
      `--${flag}: is for a machine in maintenance mode, got a running node`,
      "remove the option, or follow docs/start/machines.md#other-hardware",
    );
  if (flag !== undefined)
    throw new UsageError(
      `--${flag}: is for a running node, got a machine in maintenance mode`,
      "remove the option, and add the disk after the deployment",
    );
  if (filesystem !== undefined && format !== undefined)
    throw new UsageError("--format: erases a disk, and --filesystem keeps one", "give one of them");
}

/** The cluster's credentials for Talos, from the state; undefined if the stack is not deployed. */
async function credentialsOf({
  prepare,
  state,
}: Invocation<Options>): Promise<ClientCredentials | undefined> {
  await prepare({ tools: ["pulumi"], passphrase: "required" });
  const authorities = authoritiesIn((await state.decrypted()).deployment.resources);
  return authorities && decoded(await administratorCredentials("talos", authorities, new Date()));
}

/** The entry of a running node keeps all but a dead `dataDisk`. */
async function askDisk(
  invocation: Invocation<Options>,
  { setting: { dialog } }: Interview,
  target: Target,
  text: string,
  index: number,
): Promise<Change | undefined> {
  const { node, hardware } = target;
  const [refusal] = linkRefusals(node, hardware);
  if (refusal) throw new Error(refusalText(node, refusal));
  dialog.show(diskLines(target));
  if (invocation.options.dataDisk === undefined)
    return askShareDisk(invocation, target, text, dialog.prompts);
  const { machine, erases, wipe } = newDataDisk(invocation, target);
  const { lines, edited } = withEntry(text, index, { ...node, machine });
  return {
    lines: [...lines, erases],
    question:
      "Erase the disk, and let it replace the dataDisk? If that only has a loose cable, answer no.",
    edited,
    prepare: () => wipe().then(() => edited),
    next: `hybrid restore --stack ${invocation.stack}`,
  };
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { stack, args, options, terminal, interruption } = invocation;
  const { text, sections, program } = readForEdit(invocation);
  const file = settingsPlace(stack);
  if (args[0] === undefined) {
    // The image must have the release that a deployed cluster runs.
    if (mayBeDeployed(text)) await invocation.prepare({ tools: ["pulumi"] });
    const [talosVersion] = await talosVersionsOf(invocation, terminal.warn);
    const steps = bootSteps(talosVersion);
    terminal.print([...steps, `Next: hybrid node add <address> --stack ${stack}`].join("\n"));
    return exitCodes.success;
  }
  const nodes = (Array.isArray(sections["nodes"]) ? sections["nodes"] : []).map(
    (entry) => (entry ?? {}) as Written,
  );
  const interview = new Interview({
    dialog: await terminal.dialog(),
    options: { ...options, machine: args[0], erase: options.erase.join(",") },
    argumentNames: { machine: "address" },
    env: {},
    interruption,
  });
  const credentials = once(() => credentialsOf(invocation));
  // The cluster's credentials go only to a machine of the stack file.
  const read: typeof invocation.readHardware = async (address) => {
    const answer = await invocation.readHardware(address);
    const isOwn = nodes.some((node) => node.address === address && node.machine);
    return "hasConfig" in answer && isOwn
      ? invocation.readHardware(address, await credentials())
      : answer;
  };
  const found = await askHardware(interview, read);
  const { address, hardware } = found;
  const [index, shares] = [entryIndex(nodes, address, options), sharesIn(sections)];
  const former =
    nodes[index] ??
    newEntry(
      nodes,
      program?.workers.length ?? 0,
      textOrEmpty(valueAt(sections, "cluster", "name")) || stack,
      options,
    );
  refuseOptions(options, hardware.isNode);
  const askNode = async (): Promise<Change> => ({
    ...withEntry(text, index, {
      ...former,
      ...(await askMachine(interview, found, former, shares)),
    } as Written),
    question:
      index < 0
        ? `Add this node to ${file}?`
        : `Replace the entry of ${former.name ?? ""} in ${file}?`,
    next: `hybrid up --stack ${stack}${index < 0 ? "" : ". If the node was deployed: 'hybrid replace-node' or 'hybrid restore' (docs/start/machines.md#other-hardware)"}`,
  });
  const keys = hardware.isNode ? await credentials() : undefined;
  const target = keys && { node: former as MachineNode, hardware, shares, credentials: keys };
  const change = await (target ? askDisk(invocation, interview, target, text, index) : askNode());
  if (change === undefined) {
    const present = [
      former.machine?.extensions,
      valueAt(sections, "sites", "home", "extensions"),
    ].flat();
    const unused = extensionsFor(hardware).filter((name) => !present.includes(name));
    if (unused.length > 0)
      terminal.print(
        `Its hardware can use ${unused.join(", ")}: docs/start/machines.md#extensions`,
      );
    terminal.print("Nothing was changed. To add a disk, run the command again with its option.");
    return exitCodes.success;
  }
  if (change.lines.length > 0) terminal.print(change.lines.join("\n"));
  if (change.edited === undefined)
    throw new FixableError(
      `${file}: has a form that this command cannot edit`,
      `write it in block style${change.prepare ? "" : ", or copy these lines into it"}`,
    );
  if (program === undefined || change.prepare) {
    await terminal.requireConsent(change.question, {
      yes: options.yes,
      otherwise: "nothing was written",
    });
  }
  const requireUnchanged = (fix = ""): void => {
    if (readForEdit(invocation).text !== text)
      throw new FixableError(`${file}: changed during this command`, `run it again${fix}`);
  };
  // Meanwhile, the disk can have become a share.
  requireUnchanged();
  const edited = (await change.prepare?.()) ?? change.edited;
  requireUnchanged(", and take the disk from the list");
  // The edit describes the disk as it is after the erasure, so nothing of this command is left then.
  writeSettings(invocation, edited, { next: change.prepare && change.next });

  const { problems } = validate(
    readStack(invocation.directory, stack, features).sections,
    features,
    {
      readState: () => undefined,
    },
  );
  const open = problems.map(({ path: key, message, fix }) =>
    key === "sites.home"
      ? `  hybrid:${key}: is missing. Fix: set it to ${JSON.stringify(lanOf(address, hardware))}`
      : `  hybrid:${key}: ${message}. Fix: ${fix}`,
  );
  terminal.print(
    [
      `${program ? "The program has this entry" : `Wrote ${file}`}.${change.prepare ? "" : " The machine was not changed."}`,
      ...(open.length > 0 ? ["Before a deployment:", ...open] : []),
      `Next: ${change.next}`,
    ].join("\n"),
  );
  return exitCodes.success;
}
