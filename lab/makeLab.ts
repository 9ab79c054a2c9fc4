import { command } from "../cli/shared/command";
import { projectDirectory } from "../config/root";
import { bringUp } from "./bringUp";
import { labDirectory } from "./lab";

/* `hybrid lab`. The argument is the stack file. */

const say = (text: string): void => {
  process.stdout.write(text);
};

command((interruption) =>
  bringUp({
    root: projectDirectory(),
    directory: labDirectory,
    file: process.argv[2],
    say,
    interruption,
  }),
);
