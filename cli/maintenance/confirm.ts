import { createInterface } from "node:readline";

/** Asks a question. Only "yes" and "y" confirm; the end of the input does not. */
export async function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  process.stdout.write(`${question} [yes/no] `);
  if (!process.stdin.readableEnded) {
    const lines = createInterface({ input: process.stdin, signal });
    for await (const line of lines) {
      // Enter during a long phase is no answer.
      if (process.stdin.isTTY && line.trim() === "") {
        process.stdout.write("[yes/no] ");
        continue;
      }
      lines.close();
      return /^y(es)?$/i.test(line.trim());
    }
  }
  process.stdout.write("\n");
  signal.throwIfAborted();
  return false;
}
