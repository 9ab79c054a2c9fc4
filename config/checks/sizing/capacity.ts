import { pathFinding } from "../../problems/finding";
import type { Check } from "../common/check";
import { homeAppMemory, homeMemory } from "./homeMemory";
import { vpsMemory } from "./vpsMemory";

/** Checks the memory of all nodes. A shortage is a finding: more memory needs a restart, or another machine. */
export const memoryCapacity: Check = (settings) =>
  [vpsMemory, homeMemory, homeAppMemory]
    .flatMap((check) => check(settings))
    .map((problem) => ({ ...problem, finding: pathFinding("pods-fit-into-memory", problem.path) }));
