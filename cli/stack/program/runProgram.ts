import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { messageOf } from "../../../base/messageOf";
import { RunError } from "../../../base/pulumi/runError";
import { projectDirectory } from "../../../base/root";
import { textOrEmpty, valueAt } from "../../../base/values";
import { setMocks } from "../../../components/shared/run/mocks";
import { startHandOver } from "../../../config/run/handOver";
import { answerMark, type ProgramAnswer } from "./answer";
import { loadProgram } from "./loadProgram";
import { watchFiles } from "./usedFiles";

/*
 * Runs an owner's program without the engine, and prints what it hands over. The arguments are its entry, its project
 * and its stack. No resource and no function answers, so nothing is created, and no `apply` on a resource runs.
 */

const [entry = "", project, stack] = process.argv.slice(2);
const never = new Promise<never>(() => undefined);

/** The innermost of the owner's files in the stack of an error. Transpiled code has other line numbers. */
function placeOf(error: unknown, files: readonly string[]): string | undefined {
  const frames = textOrEmpty(valueAt(error, "stack")).split("\n").slice(1);
  const [file] = frames.flatMap((frame) => files.filter((own) => frame.includes(`${own}:`)));
  return file && path.relative(projectDirectory(), file);
}

async function main(): Promise<void> {
  const handedOver = startHandOver();
  const [stacks, functions] = [new Set<string>(), new Set<string>()];
  const mocks: pulumi.runtime.Mocks = {
    newResource: ({ type, name, inputs }) => {
      if (type === "pulumi:pulumi:Stack") return { id: undefined, state: {} };
      if (type === "pulumi:pulumi:StackReference")
        stacks.add(textOrEmpty(valueAt(inputs, "name")) || name);
      return never;
    },
    call: ({ token }) => {
      functions.add(token);
      return never;
    },
  };
  await setMocks(mocks, project, stack, true, "organization");
  let usedFiles = (): readonly string[] => [];
  let hasAnswered = false;
  const answer = (failure?: string): void => {
    if (hasAnswered) return;
    hasAnswered = true;
    const result: ProgramAnswer = {
      ...handedOver,
      files: usedFiles(),
      stacks: [...stacks],
      functions: [...functions],
      failure,
    };
    // The SDK would report each resource that still waits.
    process.removeAllListeners("exit");
    process.stdout.write(answerMark + JSON.stringify(result), () => process.exit(0));
  };
  const fail = (error: unknown): void => {
    // Our own errors name their cause. For another one, the author needs the place in the code.
    const place = RunError.isInstance(error) ? undefined : placeOf(error, usedFiles());
    answer([place, messageOf(error)].filter(Boolean).join(": "));
  };
  process.on("uncaughtException", fail).on("unhandledRejection", fail);
  process.once("beforeExit", () => {
    answer();
  });
  await pulumi.runtime.runInPulumiStack(() => {
    usedFiles = watchFiles();
    return loadProgram(entry).catch(fail);
  });
}

void main();
