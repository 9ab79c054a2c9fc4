import {
  hasTalos,
  linkRefusals,
  planInstallation,
  type Refusal,
} from "../../../components/talosNode/machines/own/installation";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { plannedSettings } from "../../stack/state/clusterVersions";
import { machineSharesOf } from "../../../config/model/storage/shares";
import { isOwnMachine, type MachineNode } from "../../../config/model/nodes/topology";
import { bootstrapOf } from "../../stack/state/resources";
import { stoppedText } from "../../stack/vendors/deadDisk";
import { shareDoubt } from "../../stack/vendors/machineDisks";
import { deployedMachines, type MachineAnswer, Machines } from "../../stack/vendors/machines";
import {
  type Check,
  type CheckContext,
  type Finding,
  ok,
  problem,
  unknown,
  warning,
} from "../checks/check";

/** Whether a machine can get its first machine config, and what that erases. */
export function installationFindings(node: MachineNode, answer: MachineAnswer): readonly Finding[] {
  const { name } = node;
  if ("cause" in answer) return [problem(name, answer.cause, answer.fix)];
  const refused = ({ key, cause, fix }: Refusal): Finding => problem(name, `${key}: ${cause}`, fix);
  const {
    refusals,
    erased = [],
    lock,
  } = answer.isNode ? { refusals: linkRefusals(node, answer) } : planInstallation(node, answer);
  const findings = [
    ...refusals.map(refused),
    ...erased.map(({ disk, contents }) =>
      warning(
        name,
        `its installation erases ${contents} on the disk with ${disk}`,
        "to keep that data, remove 'erase' from the stack file",
      ),
    ),
    ...(lock === "unknown"
      ? [
          warning(
            name,
            "its volumes are encrypted, and open only if this is their former mainboard",
            "with another mainboard: docs/start/machines.md#other-hardware",
          ),
        ]
      : []),
  ];
  return findings.length > 0 ? findings : [ok(name, "is the machine of the stack file")];
}

/** Nothing is installed on a machine that has Talos. */
function otherVersion(
  { name }: MachineNode,
  answer: MachineAnswer,
  wanted: string,
): readonly Finding[] {
  if ("cause" in answer || answer.talosVersion === wanted || !answer.disks.some(hasTalos))
    return [];
  const seen = `has Talos ${answer.talosVersion} installed, and keeps it in place of ${wanted}`;
  return [warning(name, seen, "run 'hybrid upgrade' after the deployment")];
}

interface AskedMachine {
  readonly node: MachineNode;
  readonly answer: MachineAnswer;
  readonly hasJoined: boolean;
}

/** What each existing machine answers. */
export type AskMachines = (context: CheckContext) => Promise<readonly AskedMachine[]>;

export const askMachines: AskMachines = async (context) => {
  const { resources } = (await context.state.decrypted()).deployment;
  const configured = deployedMachines(resources).filter(({ address }) => address !== "");
  return Promise.all(
    allNodes(context.settings)
      .filter(isOwnMachine)
      .map(async (node) => ({
        node,
        answer: await new Machines(context, resources).read(node.address),
        hasJoined:
          Boolean(bootstrapOf(resources)) && configured.some(({ name }) => name === node.name),
      })),
  );
};

async function run(context: CheckContext, ask: AskMachines): Promise<readonly Finding[]> {
  const { stack } = context;
  const machines = await ask(context);
  const planned = await plannedSettings(context);
  return machines.flatMap(({ node, answer, hasJoined }) => {
    if (!hasJoined)
      return [
        ...installationFindings(node, answer),
        ...otherVersion(node, answer, planned.cluster.talosVersion),
      ];
    // The checks `nodes` and `disks` report a node that does not answer.
    if ("cause" in answer) return [];
    if (answer.isNode) return installationFindings(node, answer);
    const fix = `hybrid restore --stack ${stack}. With other control planes: hybrid replace-node ${node.name} --stack ${stack}`;
    const seen = `Talos at ${node.address} is in maintenance mode, and has no machine config`;
    return [problem(node.name, seen, fix)];
  });
}

/** Compares each existing machine with its node. */
export const machines = (ask: AskMachines): Check => ({
  name: "machines",
  run: (context) => run(context, ask),
});

async function diskFindings(
  context: CheckContext,
  node: MachineNode,
  answer: MachineAnswer,
): Promise<readonly Finding[]> {
  const [{ settings, state }, { name }] = [context, node];
  if ("cause" in answer) return [{ ...unknown(name, answer.cause, answer.fix), node: name }];
  // The check `machines` reports it.
  if (!answer.isNode) return [];
  const { resources } = (await state.decrypted()).deployment;
  const found = await new Machines(context, resources).directories(node, answer);
  const doubts = machineSharesOf(settings)
    .filter((share) => share.node === name)
    .flatMap((share) => shareDoubt(settings, share, node, answer, resources) ?? []);
  if (found && "cause" in found) {
    const stopped = found.isMissing ? stoppedText(settings, name) : "";
    doubts.unshift({ ...found, cause: found.cause + stopped });
  }
  if (doubts.length === 0) return [ok(name, "has the disks of the stack file")];
  return doubts.map(({ cause, fix, isMissing }) =>
    (isMissing ? problem : unknown)(name, cause, fix),
  );
}

/** Checks that each running machine has its disks, and lists its volumes. Unlike `machines`, it stops no deployment. */
export const machineDisks = (ask: AskMachines): Check => ({
  name: "disks",
  run: async (context) => {
    const joined = (await ask(context)).filter(({ hasJoined }) => hasJoined);
    const findings = joined.map(({ node, answer }) => diskFindings(context, node, answer));
    return (await Promise.all(findings)).flat();
  },
});
