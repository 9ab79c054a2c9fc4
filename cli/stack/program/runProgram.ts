import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { messageOf } from "../../../base/messageOf";
import { RunError } from "../../../base/pulumi/runError";
import { projectDirectory } from "../../../base/root";
import { textOrEmpty, valueAt } from "../../../base/values";
import { setMocks } from "../../../components/shared/run/mocks";
import { startHandOver } from "../../../config/run/handOver";
import { answerMark, encryptedValue, type ProgramAnswer } from "./answer";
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

/** An `apply` on a secret would get the text that stands for it. So the Output of an encrypted value does not resolve. */
function withholdSecrets(): void {
  const { prototype } = pulumi.Config;
  const readers = Object.getOwnPropertyNames(prototype).filter((name) => name.includes("Secret"));
  for (const name of readers) {
    const read = Reflect.get(prototype, name) as (...args: readonly unknown[]) => unknown;
    Reflect.set(prototype, name, function (this: pulumi.Config, key: string, ...rest: unknown[]) {
      const isEncrypted = pulumi.runtime.getConfig(`${this.name}:${key}`)?.match(encryptedValue);
      return isEncrypted ? pulumi.secret(never) : read.call(this, key, ...rest);
    });
  }
}

/** Our own errors name their cause. For another one, the author needs the place in the code. */
function failureOf(error: unknown, files: readonly string[]): string {
  const [message = "", importer] = messageOf(error).split(/\nRequire stack:\n- | imported from /);
  if (textOrEmpty(valueAt(error, "code")).endsWith("MODULE_NOT_FOUND") && importer !== undefined) {
    const file = path.relative(projectDirectory(), importer.replace(/\n.*/s, ""));
    return `${file}: ${message}. Fix: correct the import, or install its package`;
  }
  const place = RunError.isInstance(error) ? undefined : placeOf(error, files);
  return [place, messageOf(error).replace(/\n\nCaused by.*/s, "")].filter(Boolean).join(": ");
}

/** The components and the files behind that `await` are unknown, so a backup or an upgrade would omit them. */
const waitsAfterCluster =
  "the program awaits another stack, a resource or a function of a provider after its HybridCluster, and a command reads the program offline. " +
  "Fix: pass the value on as an Output, such as 'reference.getOutput(name)', or use Pulumi alone (docs/pulumi/components.md#without-the-command)";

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
  withholdSecrets();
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
    answer(failureOf(error, usedFiles()));
  };
  process.on("uncaughtException", fail).on("unhandledRejection", fail);
  let hasEnded = false;
  process.once("beforeExit", () => {
    answer(hasEnded || handedOver.clusters.length === 0 ? undefined : waitsAfterCluster);
  });
  await pulumi.runtime.runInPulumiStack(() => {
    usedFiles = watchFiles();
    return loadProgram(entry).then(() => void (hasEnded = true), fail);
  });
}

void main();
