import { runMain } from "../shared/command";
import { run } from "./run";

/* Alias of `hybrid credentials`: `node start.js cli/credentials/main.ts [stack]`. */

runMain(() => run({ stack: process.argv[2] ?? "prod" }));
