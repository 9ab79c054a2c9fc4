import path from "node:path";
import { stringify } from "yaml";
import { dnsLabel } from "../../../config/formats";
import type { MachineNode } from "../../../config/planning/topology";
import { formatValue } from "../../../config/problem";
import { readStackFile } from "../../../config/stackFile";
import { parseStackFile } from "../../../config/stackText";
import { validate } from "../../../config/validate";
import { textOrEmpty, valueAt } from "../../../config/values";
import { features } from "../../../features";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { rewriteFile } from "../../base/files/newFile";
import { Interview } from "../../deploy/interview/interview";
import { askHardware, askMachine, bootSteps, lanOf } from "../../deploy/interview/machine";
import type { Invocation } from "../../stack/command";
import { indentedLines, withNode } from "../../stack/project/stackEdit";

type Options = Readonly<
  Record<"name" | "role" | "disk" | "dataDisk" | "volumesGib", string | undefined>
> & {
  readonly erase: readonly string[];
  readonly yes: boolean;
};

/** An entry as it is written. The file may be invalid: two of three control planes are. */
type Written = Partial<MachineNode> & { readonly name?: string };

function newEntry(nodes: readonly Written[], cluster: string, options: Options): Written {
  const isControlPlane =
    (options.role ??
      (nodes.some(({ role }) => role === "controlplane") ? "worker" : "controlplane")) ===
    "controlplane";
  const atHome = nodes.filter(({ site }) => site === "home");
  const names = Array.from({ length: nodes.length + 1 }, (_, index) => `${cluster}-home-${index}`);
  // Beside two VPS, the first home node is the third member of Vault.
  const isMember = isControlPlane || (atHome.length === 0 && nodes.length === 2);
  return {
    name: options.name ?? names.find((one) => !nodes.some(({ name }) => name === one)) ?? "",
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
      `--name: expected lower-case letters, digits and '-', got ${formatValue(name)}. Fix: give another name`,
    );
  const index = nodes.findIndex((node) =>
    name === undefined ? node.address === address : node.name === name,
  );
  const [entry, other] = [
    nodes[index],
    nodes.find((node, at) => at !== index && node.address === address),
  ];
  if (other !== undefined)
    throw new UsageError(
      `${address}: is the address of the node ${other.name ?? ""}. Fix: give the machine another address, or add --name ${other.name ?? ""}`,
    );
  if (entry !== undefined && (entry.site !== "home" || entry.vmId !== undefined))
    throw new UsageError(
      `${entry.name ?? ""}: is a server or a VM, and cannot become a machine. Fix: give the machine another name and address`,
    );
  if (entry !== undefined && role !== undefined && role !== entry.role)
    throw new UsageError(
      `--role: ${entry.name ?? ""} is a ${entry.role ?? "node"}, got ${role}. Fix: remove the option`,
    );
  return index;
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { directory, stack, args, options, terminal, interruption } = invocation;
  const [file, text] = [`Pulumi.${stack}.yaml`, readStackFile(directory, stack)];
  const { sections } = parseStackFile(text, features);
  if (args[0] === undefined) {
    const steps = bootSteps(textOrEmpty(valueAt(sections, "cluster", "talosVersion")) || undefined);
    terminal.print([...steps, `Next: hybrid node add <address> --stack ${stack}`].join("\n"));
    return exitCodes.success;
  }
  const nodes = (Array.isArray(sections["nodes"]) ? sections["nodes"] : []).map(
    (one) => (one ?? {}) as Written,
  );
  const interview = new Interview({
    dialog: await terminal.dialog(),
    options: { ...options, machine: args[0], erase: options.erase.join(",") },
    env: {},
    interruption,
  });
  const found = await askHardware(interview, invocation.readHardware).catch((error: unknown) => {
    // Here the address is an argument.
    if (error instanceof Error) error.message = error.message.replace(/^--machine/, "address");
    throw error;
  });
  const index = entryIndex(nodes, found.address, options);
  const former =
    nodes[index] ??
    newEntry(nodes, textOrEmpty(valueAt(sections, "cluster", "name")) || stack, options);
  const node = { ...former, ...(await askMachine(interview, found, former)) };
  const lines = stringify([node], { lineWidth: 0, defaultStringType: "PLAIN" })
    .replace(/(mac: )([\da-f:]+)$/m, '$1"$2"')
    .trimEnd()
    .split("\n");
  const edited = withNode(text, index, node, lines);
  terminal.print(indentedLines(lines, 2).join("\n"));
  if (edited === undefined)
    throw new Error(
      `${file}: has a form that this command cannot edit. Fix: copy these lines into hybrid:nodes`,
    );
  const question =
    index < 0 ? `Add this node to ${file}?` : `Replace the entry of ${node.name ?? ""} in ${file}?`;
  await terminal.requireConsent(question, { yes: options.yes, otherwise: "nothing was written" });
  if (readStackFile(directory, stack) !== text)
    throw new Error(`${file}: changed during this command. Fix: run it again`);
  rewriteFile(path.join(directory, file), edited);

  const { problems } = validate(parseStackFile(edited, features).sections, features);
  const open = problems.map(({ path: key, message, fix }) =>
    key === "sites.home"
      ? `  hybrid:${key}: is missing. Fix: set it to ${JSON.stringify(lanOf(found.address, found.hardware))}`
      : `  hybrid:${key}: ${message}. Fix: ${fix}`,
  );
  const next =
    index < 0
      ? `hybrid up --stack ${stack}`
      : `hybrid up --stack ${stack}. If the node was deployed: 'hybrid replace-node' or 'hybrid restore' (docs/machines.md#other-hardware)`;
  terminal.print(
    [
      `Wrote ${file}. The machine was not changed.`,
      ...(open.length > 0 ? ["Before a deployment:", ...open] : []),
      `Next: ${next}`,
    ].join("\n"),
  );
  return exitCodes.success;
}
