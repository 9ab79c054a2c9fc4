import { run } from "../../config/processes";
import { program } from "../../config/root";

/** Runs a file of the lab in another process, because nothing imports the lab. @returns its exit code */
export async function startLabProgram(file: string, ...args: readonly string[]): Promise<number> {
  const options = { stdio: "inherit", interrupts: "program" } as const;
  return (await run(process.execPath, [...program(file), ...args], options)).code;
}
