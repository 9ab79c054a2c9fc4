import path from "node:path";
import type { Invocation } from "../commandLine/definition";
import { shellWord } from "../shared/shell";

/** The definition has installed the tools. */
export function run({ directory }: Invocation): number {
  const bin = shellWord(path.join(directory, ".tools", "bin"));
  console.log(`The tools are installed. To use them in this shell:\n  export PATH=${bin}:"$PATH"`);
  return 0;
}
