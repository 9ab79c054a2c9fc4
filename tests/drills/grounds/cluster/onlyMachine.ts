import { allOwnMachines, type OwnMachine } from "../../../../simulation/own/machines";
import type { Store } from "../../../../simulation/store";

/** The only existing machine of a lab. */
export function onlyMachine(world: Store): OwnMachine {
  const [own] = allOwnMachines(world);
  if (own === undefined) throw new Error("the lab has no existing machine");
  return own;
}
