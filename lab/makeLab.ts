import { command } from "../cli/shared/command";
import { root } from "../config/root";
import { bringUp } from "./bringUp";
import { labDirectory } from "./lab";

/* `make lab`. The argument is the stack file. */

const say = (text: string): void => {
  process.stdout.write(text);
};

command((interruption) =>
  bringUp({ root, directory: labDirectory, file: process.argv[2], say, interruption }),
);
