import { argumentOf } from "../../grounds/daemons/run";
import { stack } from "../../harness/owner";

export const shape = argumentOf("shape") === "entry" ? "entry" : "hybrid";

const named = (list: string): readonly string[] => list.split(" ").map((one) => `${stack}-${one}`);

/** As `hybrid init` writes the shape. The last node is at home. */
export const { names, workers } = {
  hybrid: { names: named("vps-0 vps-1 home-0 home-1"), workers: named("home-1") },
  entry: { names: named("vps-0 home-0 home-1 home-2"), workers: named("vps-0") },
}[shape];

export const isVps = ({ name }: { readonly name: string }): boolean => name.includes("-vps-");
export const isAtHome = (node: { readonly name: string }): boolean => !isVps(node);
