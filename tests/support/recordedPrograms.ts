import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";

/* The programs that the manual of 0.8.0 shows. Owners have copied them, so they must keep working without an edit. */

/** The texts by path, without the suffix that hides them from the compiler and the formatter. */
function filesIn(folder: string): Readonly<Record<string, string>> {
  const cwd = path.join(root, "tests", "compatibility", "09aa349a", "programs", folder);
  return Object.fromEntries(
    globSync("**/*.txt", { cwd }).map((file) => [
      file.replace(/\.txt$/, ""),
      readFileSync(path.join(cwd, file), "utf8"),
    ]),
  );
}

/** What `hybrid init` has written, with the manual's own code, chart and policy pack in `custom/`. */
export const recordedProject = (): Readonly<Record<string, string>> => filesIn("project");

/** The programs that create the components themselves. */
export const recordedComponents = (): Readonly<Record<string, string>> => filesIn("components");
