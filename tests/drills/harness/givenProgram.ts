import { accessSync, constants, statSync } from "node:fs";
import path from "node:path";
import { CannotRunError } from "./cannotRunError";

export function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/**
 * A pinned program that no registry has. The caller gives a directory with the program and its chart.
 *
 * @param variable names that directory
 * @param needsChart false for a program that has none
 * @throws CannotRunError without it
 */
export function givenProgram(
  variable: string,
  name: string,
  version: string,
  needsChart = true,
): { readonly program: string; readonly chart: string } {
  const directory = process.env[variable] ?? "";
  const [program, chart] = [path.join(directory, name), path.join(directory, "chart")];
  const hasChart =
    !needsChart || statSync(path.join(chart, "Chart.yaml"), { throwIfNoEntry: false });
  if (path.isAbsolute(directory) && isProgram(program) && hasChart) return { program, chart };
  throw new CannotRunError(
    `${variable}: expected a directory with ${name} ${version}${needsChart ? " and its chart" : ""}, got '${directory}'. Fix: set it to the absolute path of a directory with the program '${name}'${needsChart ? " and the folder 'chart'" : ""}`,
  );
}
