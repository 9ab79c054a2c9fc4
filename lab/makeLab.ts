import { exitCodeOf } from "../cli/base/command/exitCodes";
import { command } from "../cli/base/command/runMain";
import { Progress } from "../cli/base/terminal/progress";
import { projectDirectory } from "../base/root";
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
