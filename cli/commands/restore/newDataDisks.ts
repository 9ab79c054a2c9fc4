import { objectAt } from "../../../base/json";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { machineKeysOf } from "../../../config/deployed/state/nodes";
import { isOwnMachine, type MachineNode } from "../../../config/model/nodes/topology";
import { isOwnMachineUrn } from "../../../base/pulumi/resourceTypes";
import { NotYet } from "../../base/wait";
import { cordonNodes, uncordonNodes } from "../../deploy/nodes/cordons";
import { inputsOf, outputsOf, type Resource, resourceNameOf } from "../../stack/state/resources";
import { withResources } from "../../stack/state/stateEdits";
import { Machines } from "../../stack/vendors/machines";
import { nodesOf, type RestoreRun } from "./context";

/* A node that runs takes a new `dataDisk` in place of a dead one. Talos partitions it without a reboot. */

const machinesNamed = (
  { settings }: RestoreRun,
  names: readonly string[],
): readonly MachineNode[] =>
  allNodes(settings)
    .filter(isOwnMachine)
    .filter(({ name }) => names.includes(name));

/** The resources with the new disks of these nodes. The program refuses each other change of `dataDisk`. */
export const withDataDisks = (
  run: RestoreRun,
  resources: readonly Resource[],
  names: readonly string[],
): readonly Resource[] =>
  resources.map((resource) => {
    const node = machinesNamed(run, names).find(({ name }) => name === resourceNameOf(resource));
    if (node === undefined || !isOwnMachineUrn(resource.urn)) return resource;
    const { dataDisk, volumesGiB } = machineKeysOf(node.machine);
    const keepers = { ...objectAt(outputsOf(resource), "keepers"), dataDisk, volumesGiB };
    const [inputs, outputs] = [objectAt(inputsOf(resource)), objectAt(outputsOf(resource))];
    return { ...resource, inputs: { ...inputs, keepers }, outputs: { ...outputs, keepers } };
  });

export async function recordDataDisks(run: RestoreRun, names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  const state = await run.pulumi.state();
  const resources = withDataDisks(run, state.deployment.resources, names);
  await run.pulumi.importState(withResources(state, resources));
}

/** Keeps new pods from these nodes until their disks are mounted: a new volume would be created on the system disk. */
export async function untilMounted<Result>(
  run: RestoreRun,
  names: readonly string[],
  configure: () => Promise<Result>,
): Promise<Result> {
  if (names.length === 0) return configure();
  const nodes = await nodesOf(run);
  await cordonNodes(nodes, names, "new-disk");
  const [result, machines] = [await configure(), new Machines(run, nodes.resources)];
  for (const node of machinesNamed(run, names)) {
    const look = async (): Promise<NotYet | undefined> => {
      const answer = await machines.read(node.address);
      const found = "cause" in answer ? answer : await machines.directories(node, answer);
      return found && "cause" in found ? new NotYet(found.cause) : undefined;
    };
    const [what, fix] = [`the new disk of ${node.name}`, "restart the machine"];
    await run.wait.until(look, { what, fix, seconds: 600, pollSeconds: 2 });
    await uncordonNodes(nodes, [node.name], "new-disk");
  }
  return result;
}
