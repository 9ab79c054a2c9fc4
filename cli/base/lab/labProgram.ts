import { program } from "../../../base/root";
import type { Machine } from "../machine";
import { requireLinux } from "./linux";

/** Runs a file of the lab in another process, because nothing imports the lab. @returns its exit code */
export async function startLabProgram(
  { run }: Pick<Machine, "run">,
  file: string,
  ...args: readonly string[]
): Promise<number> {
  requireLinux();
  const options = { stdio: "inherit", interrupts: "program" } as const;
  return (await run(process.execPath, [...program(file), ...args], options)).code;
}
