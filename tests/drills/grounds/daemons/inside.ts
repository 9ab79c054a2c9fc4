import { spawn } from "node:child_process";
import { constants } from "node:os";
import path from "node:path";
import { messageOf } from "../../../../base/messageOf";
import { program, root } from "../../../../base/root";
import { cannotRun } from "../../harness/drill";
import { exitIfOnlyPrerequisites } from "../../harness/missing";
import { searchPath, unshare } from "./prerequisites";

const insideMarker = "--inside";
const terminal = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Whether this process is the one that `runInside` has started. */
export const isInside = (): boolean => process.argv.includes(insideMarker);

/**
 * Runs a function in new process, mount and network namespaces, by running the file again in them.
 * When the first process in them ends, the kernel deletes everything else: processes, links, sockets,
 * and the files below /run, which is empty at first.
 *
 * The process exits with the code that `work` returns, or with 3 if a prerequisite is missing.
 *
 * @param reapsOrphans makes a shell the first process, so that the children of a killed program do not stay as zombies
 */
export function runInside(
  file: string,
  missingPrerequisites: () => readonly string[],
  work: () => Promise<number>,
  { reapsOrphans = false } = {},
): void {
  if (isInside()) {
    void work().then(
      (code) => process.exit(code),
      (error: unknown) => {
        console.error(messageOf(error));
        process.exit(1);
      },
    );
    return;
  }
  exitIfOnlyPrerequisites(missingPrerequisites);
  const found = missingPrerequisites();
  if (found.length > 0) {
    console.error(`This drill cannot run here:\n${found.map((one) => `  ${one}`).join("\n")}`);
    process.exitCode = cannotRun;
    return;
  }
  enter(file, reapsOrphans);
}

function enter(file: string, reapsOrphans: boolean): void {
  const [command = "", ...args] = unshare(process.getuid?.() === 0);
  const start = reapsOrphans ? '"$@"; exit $?' : 'exec "$@"';
  const prepare = `mount -t tmpfs tmpfs /run && mkdir /run/netns && ip link set lo up && ${start}`;
  const again = [
    process.execPath,
    ...program(path.relative(root, file)),
    insideMarker,
    ...process.argv.slice(2),
  ];
  const child = spawn(command, [...args, "sh", "-c", prepare, "sh", ...again], {
    stdio: "inherit",
    env: { ...process.env, PATH: searchPath },
  });
  for (const signal of terminal) {
    process.on(signal, () => {
      child.kill("SIGKILL");
      process.exitCode = 128 + constants.signals[signal];
    });
  }
  child.on("exit", (code) => {
    process.exitCode ??= code ?? 1;
  });
}
