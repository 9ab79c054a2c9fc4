import { createInterface } from "node:readline";

/**
 * Asks a question, and reads one line. At the end of the input, the answer is empty.
 *
 * @param again is printed after an empty line on a terminal: Enter during a long phase is no answer
 */
export async function askLine(
  question: string,
  signal: AbortSignal,
  again = question,
): Promise<string> {
  process.stdout.write(`${question} `);
  if (!process.stdin.readableEnded) {
    const lines = createInterface({ input: process.stdin, signal });
    for await (const line of lines) {
      if (process.stdin.isTTY && line.trim() === "") {
        process.stdout.write(`${again} `);
        continue;
      }
      lines.close();
      return line.trim();
    }
  }
  process.stdout.write("\n");
  signal.throwIfAborted();
  return "";
}
