import { command } from "../cli/shared/command";
import { root } from "../config/root";
import { bringUp } from "./bringUp";
import { labDirectory } from "./lab";

/* `make lab` */

const say = (text: string): void => {
  process.stdout.write(text);
};

command((interruption) => bringUp({ root, directory: labDirectory, say, interruption }));
