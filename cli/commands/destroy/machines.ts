import { isOwnMachine } from "../../../config/planning/topology";
import { NotYet } from "../../base/wait";
import type { Destruction } from "../../deploy/removal/record";
import type { StackContext } from "../../stack/context";
import type { Resource } from "../../stack/state/resources";
import { deployedMachines, hasMac, Machines } from "../../stack/vendors/machines";

/* Nobody deletes an existing machine. It is reset, and keeps the volumes of its applications. */

export type OwnMachines = NonNullable<Destruction["machines"]>;

/** Those of the state. One that was off during an earlier destruction is only in the stack file, and still has the cluster's keys. */
export async function machinesToReset(
  context: Pick<StackContext, "readHardware" | "settings">,
  resources: readonly Resource[],
): Promise<OwnMachines> {
  const found: OwnMachines = deployedMachines(resources)
    .filter(({ address }) => address !== "")
    .map(({ name, address, mac }) => ({ name, address, mac }));
  for (const { name, address, machine } of context.settings.nodes.filter(isOwnMachine)) {
    if (found.some(({ mac }) => mac === machine.mac)) continue;
    const answer = await new Machines(context, resources).read(address);
    if (hasMac(answer, machine.mac) && answer.isNode)
      found.push({ name, address, mac: machine.mac });
  }
  return found;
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
    ({ mac }, index) => !answers.slice(index, index + 1).some((one) => hasMac(one, mac)),
  );
}

export const notResetText = ({ name, address }: OwnMachines[number]): string =>
  `${name} does not answer at ${address}, so it is not reset, and keeps the keys of the cluster. When it runs again, run 'hybrid destroy' again`;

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
  const answering = all.filter((one) => !silent.includes(one));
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
