import { startLabProgram } from "../../base/lab/labProgram";
import type { Invocation } from "../../stack/command";

export const run = (invocation: Invocation): Promise<number> =>
  startLabProgram(invocation, "lab/makeLabDown.ts");
