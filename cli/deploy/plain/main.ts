import { Readable, Writable } from "node:stream";
import { json } from "node:stream/consumers";
import type { ProtectionRequest } from "../../../config/run/protectionRequest";
import { command } from "../../base/command/runMain";
import { thisMachine } from "../../base/machine";
import { Progress } from "../../base/terminal/progress";
import { takeStep } from "./steps";

/* The program starts this process under plain Pulumi. Each line of standard output is one message, as JSON. */

const watchMilliseconds = 500;

/** No signal reaches this process, which has a process group of its own. */
function endWithProgram(): void {
  const { ppid } = process;
  const watch = setInterval(() => {
    if (process.ppid === ppid) return;
    clearInterval(watch);
    process.kill(process.pid, "SIGTERM");
  }, watchMilliseconds).unref();
  process.stderr.on("error", () => undefined);
}

command(async (interruption) => {
  endWithProgram();
  const request = (await json(process.stdin)) as ProtectionRequest;
  const screen = new Writable({
    write: (text: Buffer, _encoding, done) => {
      process.stdout.write(`${JSON.stringify(text.toString())}\n`);
      done();
    },
  });
  const cleanUps: (() => void)[] = [];
  try {
    await takeStep(
      request,
      { interruption, atEnd: (cleanUp) => void cleanUps.push(cleanUp) },
      {
        ...thisMachine,
        streams: { stdin: Readable.from([]), stdout: screen, stderr: screen },
        ensureTools: (names, signal) =>
          thisMachine.ensureTools(names, signal, { progress: new Progress({ screen }) }),
      },
    );
    return 0;
  } finally {
    for (const cleanUp of cleanUps) cleanUp();
  }
});
