import { type Machine, machineOf } from "./machines";
import type { Program } from "../engine/rule";
import { resourceType } from "../../base/pulumi/resourceTypes";

/** A machine with site and role of its node. */
export interface NodeMachine extends Machine {
  readonly site: string | undefined;
  readonly role: string | undefined;
  /** Only a TalosNode of the owner's code states these. */
  readonly hasOwnSchematic: boolean;
  readonly hasLtsDriver: boolean;
}

/** All machines of the program. */
export function programMachines({ inputs }: Program): readonly NodeMachine[] {
  const nodes = new Map(
    inputs.filter(({ type }) => type === resourceType.talosNode).map((node) => [node.name, node]),
  );
  return inputs.flatMap((resource) => {
    const machine = machineOf(resource);
    if (machine === undefined) return [];
    const props = nodes.get(machine.name)?.props;
    const text = (key: "site" | "role"): string | undefined => {
      const value: unknown = props?.[key];
      return typeof value === "string" ? value : undefined;
    };
    return [
      {
        ...machine,
        site: text("site"),
        role: text("role"),
        hasOwnSchematic: props?.["hasOwnSchematic"] === true,
        hasLtsDriver: props?.["hasLtsDriver"] === true,
      },
    ];
  });
}
