import { subscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { constants } from "node:os";
import { messageOf } from "../../../base/messageOf";
import { interruptSignals } from "../../../base/processes";
import { printedMessage } from "../terminal/printable";

/**
 * gRPC leaves the socket of a timed-out call open. If the host drops packets, it holds the process for two minutes.
 *
 * @returns a function that ends the attempts to connect
 */
function watchSockets(): () => void {
  const open = new Set<Socket>();
  subscribe("net.client.socket", (message) => {
    const { socket } = message as { readonly socket: Socket };
    open.add(socket.once("close", () => open.delete(socket)));
  });
  return function endAttempts() {
    const attempts = [...open].filter(({ connecting }) => connecting);
    for (const socket of attempts) socket.destroy();
    // A call that is still pending connects again.
    if (attempts.length > 0) setTimeout(endAttempts, 500).unref();
  };
}

/**
 * Runs a command that must clean up after a signal. A signal aborts `interruption`, and the process ends
 * when `work` has ended. The exit code is the result of `work`, 1 after an error, or 128 plus the number
 * of the signal. The error message is printed without a stack trace. After `stopAtOnce`, a signal ends the process.
 */
export function command(
  work: (interruption: AbortSignal, stopAtOnce: () => void) => Promise<number>,
  errorCode?: (error: unknown) => number,
): void {
  const interruption = new AbortController();
  let signalCode: number | undefined;
  const interrupt = (name: NodeJS.Signals): void => {
    signalCode ??= 128 + constants.signals[name];
    interruption.abort();
  };
  for (const name of interruptSignals) process.on(name, interrupt);
  // Node ignores SIGPIPE, and reports a reader that has left, such as head, by an error.
  let isAtOnce = false;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    interrupt("SIGPIPE");
    // A listener of the command may choose another exit code first.
    if (isAtOnce) setImmediate(() => process.exit(signalCode));
  });
  const stopAtOnce = (): void => {
    isAtOnce = true;
    for (const name of interruptSignals) process.off(name, interrupt);
  };
  const endAttempts = watchSockets();
  runMain(async () => {
    try {
      const code = await work(interruption.signal, stopAtOnce);
      return signalCode ?? code;
    } catch (error) {
      if (signalCode === undefined) throw error;
      const isBare = (error as Partial<Error> | undefined)?.name === "AbortError";
      process.stderr.write(`${isBare ? "interrupted" : printedMessage(messageOf(error))}\n`);
      return signalCode;
    } finally {
      endAttempts();
    }
  }, errorCode);
}

/**
 * Runs the main function of a command. Its result becomes the exit code. The error message is printed
 * without a stack trace.
 */
export function runMain(
  main: () => Promise<number> | number,
  errorCode: (error: unknown) => number = () => 1,
): void {
  const result = (async () => await main())();
  result.then(
    (code) => {
      process.exitCode = code;
    },
    (error: unknown) => {
      process.stderr.write(`${printedMessage(messageOf(error))}\n`);
      process.exitCode = errorCode(error);
    },
  );
}
