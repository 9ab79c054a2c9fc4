import { missingProgramFiles, omissionRule } from "../../backups/state/projectContent";
import { firstNames } from "../../stack/texts";
import { type Check, ok, problem } from "../checks/check";

/** Checks that a backup has each file that an own program needs. Without one, no restore can run the program. */
export const programFiles: Check = {
  name: "program-files",
  run: ({ directory, stack }) => {
    const missing = missingProgramFiles(directory, stack);
    const seen = `the program needs ${firstNames(missing)}, which a backup lacks: ${omissionRule}`;
    const fix = "copy each file into the project, or install it as a package";
    return Promise.resolve([
      missing.length === 0
        ? ok(stack, "a backup has each file of the program")
        : problem(stack, seen, fix),
    ]);
  },
};
