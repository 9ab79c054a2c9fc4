import { runMain } from "../shared/command";
import { run } from "./run";

/* Alias of `hybrid render`: `node start.js cli/render/main.ts [stack]`. */

runMain(() => run({ stack: process.argv[2] ?? "prod" }));
