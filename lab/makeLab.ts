import { exitCodeOf } from "../cli/commandLine/exitCodes";
import { command } from "../cli/shared/command";
import { Progress } from "../cli/shared/progress";
import { projectDirectory } from "../config/root";
import { bringUp } from "./bringUp";
import { labDirectory } from "./lab";

/* `hybrid lab`. The arguments are `--verbose` and the stack file. */

const [first, second] = process.argv.slice(2);
const isVerbose = first === "--verbose";

command(
  (interruption) =>
    bringUp({
      root: projectDirectory(),
      directory: labDirectory,
      file: isVerbose ? second : first,
      progress: new Progress({ isVerbose }),
      interruption,
    }),
  exitCodeOf,
);
