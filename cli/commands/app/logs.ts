import { exitCodes, refuseSeveral } from "../../base/command/exitCodes";
import { printable } from "../../base/terminal/printable";
import type { Terminal } from "../../base/terminal/terminal";
import { nameOf } from "../../stack/cluster/objects";
import type { Invocation } from "../../stack/command";
import type { PodContainer } from "./containers";
import { findApp, withoutPod } from "./deployedApp";
import { sinceOf, tailOf } from "./logOptions";
import { type LogEntry, LogReader } from "./logReader";

interface Options {
  readonly container: string | undefined;
  readonly follow: boolean;
  readonly since: string | undefined;
  readonly tail: string | undefined;
  readonly timestamps: boolean;
  readonly previous: boolean;
}

/** Keeps colours and tabs. Visitors of an application can write into its log. */
export function forTerminal(text: string): string {
  const sequences =
    // oxlint-disable-next-line no-control-regex -- It finds control sequences.
    /(\x1b\[[\d;]*m|\t)|\x1b\[[\d;?]*[@-~]|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)|\p{Cc}/gu;
  const kept = text.replaceAll(sequences, "$1");
  return kept.includes("\x1b") ? `${kept}\x1b[0m` : kept;
}

/** Names the container of each line if there are several, and its pod if there are several of those. */
function printer(
  { note, streams: { stdout } }: Terminal,
  first: readonly PodContainer[],
  hasTimes: boolean,
): (entry: LogEntry) => void {
  const pods = new Set(first.map(({ pod }) => nameOf(pod)));
  const labelOf = ({ pod, name }: PodContainer): string =>
    pods.size > 1 ? `${name} ${nameOf(pod).slice(-5)}` : name;
  const width = Math.max(0, ...first.map((container) => labelOf(container).length));
  return ({ container, time, text, isNote }) => {
    pods.add(nameOf(container.pod));
    if (isNote) {
      note(`container ${labelOf(container)}: ${printable(text)}`);
      return;
    }
    const prefix =
      first.length === 1 && pods.size === 1 ? "" : `${labelOf(container).padEnd(width)} | `;
    const shown = stdout.isTTY ? forTerminal(text) : text;
    stdout.write(`${prefix}${hasTimes ? `${time} ` : ""}${shown}\n`);
  };
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { options, terminal } = invocation;
  const { follow, previous } = options;
  refuseSeveral({ previous, follow });
  const selection = { ...options, since: sinceOf(options.since), tail: tailOf(options.tail) };
  // The reader of a pipe, such as head, has enough.
  terminal.streams.stdout.on("error", (error: NodeJS.ErrnoException) =>
    process.exit(error.code === "EPIPE" ? exitCodes.success : exitCodes.failure),
  );
  const app = await findApp(invocation);
  const reader = new LogReader(app, selection);
  const containers = await reader.containers({ mustExist: true });
  if (containers.length === 0 && !follow) throw new Error(withoutPod(app));
  if (containers.length === 0) terminal.note(`${withoutPod(app)}\nwaiting for a pod …`);
  const print = printer(terminal, containers, options.timestamps);
  const entries = await reader.history(containers);
  entries.forEach(print);
  if (follow) await reader.follow(print, invocation);
  if (entries.length === 0)
    terminal.note(`${app.name}: ${previous ? "no container has crashed" : "no lines"}`);
  return reader.isIncomplete ? exitCodes.failure : exitCodes.success;
}
