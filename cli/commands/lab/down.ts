import { startLabProgram } from "../../base/lab/labProgram";

export const run = (): Promise<number> => startLabProgram("lab/makeLabDown.ts");
