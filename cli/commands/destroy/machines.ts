import { uniqueBy } from "../../../base/uniqueBy";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import type { NodeSettings } from "../../../config/sections/settings";
import { NotYet } from "../../base/wait";
import { type Destruction, remainsIn } from "../../stack/state/destruction";
import type { StackContext } from "../../stack/context";
import type { Resource } from "../../stack/state/resources";
import { deployedMachines, hasMac, Machines } from "../../stack/vendors/machines";

/* Nobody deletes an existing machine. It is reset, and keeps the volumes of its applications. */

export type OwnMachines = NonNullable<Destruction["machines"]>;

/** Also those that were off during an earlier destruction. */
export async function machinesIn(
  context: Pick<StackContext, "readHardware">,
  resources: readonly Resource[],
  nodes: readonly NodeSettings[],
): Promise<OwnMachines> {
  const found = deployedMachines(resources).map(
    async ({ name, address, mac }): Promise<OwnMachines> => {
      if (address !== "") return [{ name, address, mac }];
      // A failed deployment can have sent a machine config that the state lacks.
      const node = nodes.find((candidate) => candidate.name === name);
      if (!isOwnMachine(node)) return [];
      const answer = await new Machines(context, resources).read(node.address);
      const mayBeNode = "cause" in answer || (hasMac(answer, mac) && answer.isNode);
      return mayBeNode ? [{ name, address: node.address, mac }] : [];
    },
  );
  const deployed = (await Promise.all(found)).flat();
  const all = [...remainsIn(resources).unresetMachines, ...deployed];
  return uniqueBy(all, ({ mac }) => mac);
}

export async function silentMachines(
  context: Pick<StackContext, "readHardware">,
  resources: readonly Resource[],
  all: OwnMachines,
): Promise<OwnMachines> {
  const answers = await Promise.all(
    all.map(({ address }) => new Machines(context, resources).read(address)),
  );
  return all.filter(
    ({ mac }, index) => !answers.slice(index, index + 1).some((answer) => hasMac(answer, mac)),
  );
}

export const notResetText = ({ name, address }: OwnMachines[number]): string =>
  `${name} does not answer at ${address}, so it is not reset, and keeps the keys of the cluster. Start it, and run 'hybrid destroy' again. A worker answers only while a control plane runs (docs/start/machines.md#the-life-of-a-machine)`;

/**
 * Resets all machines first, and then waits: without a control plane, the API of a worker does not last.
 *
 * @returns those that do not answer
 */
export async function resetMachines(
  context: Pick<StackContext, "readHardware" | "run" | "prepare" | "wait" | "state">,
  all: OwnMachines,
): Promise<OwnMachines> {
  const { resources } = (await context.state.decrypted()).deployment;
  const [silent, machines] = [
    await silentMachines(context, resources, all),
    new Machines(context, resources),
  ];
  const answering = all.filter((machine) => !silent.includes(machine));
  for (const machine of answering) {
    const answer = await machines.reset(context, machine);
    if ("cause" in answer) throw new Error(`${machine.name} was not reset: ${answer.cause}`);
  }
  for (const { name, address } of answering) {
    const look = async (): Promise<NotYet | undefined> => {
      const answer = await machines.read(address);
      // In maintenance mode it can get another address.
      return "isNode" in answer && answer.isNode ? new NotYet("it still runs") : undefined;
    };
    await context.wait.until(look, { what: `the reset of ${name}`, seconds: 600, pollSeconds: 2 });
  }
  return silent;
}
