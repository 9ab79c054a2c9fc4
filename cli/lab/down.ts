import { startLabProgram } from "./labProgram";

export const run = (): Promise<number> => startLabProgram("lab/makeLabDown.ts");
