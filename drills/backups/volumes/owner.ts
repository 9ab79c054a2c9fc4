import { mkdirSync, writeFileSync } from "node:fs";
import { run } from "../../grounds/daemons/command";
import { claimDirectory, giveTo } from "../../grounds/daemons/container";
import type { DrillContext } from "../../harness/drill";
import type { Typing, VolumeStage } from "./stage";

export type Context = DrillContext<VolumeStage>;

export const pages = (app: string, claim = "data"): string =>
  `${claimDirectory(app, claim)}/my pages`;

export async function write(
  directory: string,
  name: string,
  content: string | Buffer,
): Promise<void> {
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${directory}/${name}`, content, { mode: 0o600 });
  await giveTo(1000, directory);
}

/** Name, owner, mode, time and checksum of all files in the volumes. */
export async function filesOf(app: string): Promise<readonly string[]> {
  const print = ["-printf", "%P %U %m %T@\n", "-exec", "cksum", "{}", "+"];
  return (await run("find", [claimDirectory(app, ""), "-type", "f", ...print]))
    .split("\n")
    .toSorted();
}

/** The owner's commands for an application. Each checks its exit code, and returns its output. */
export function commands(context: Context, app: string) {
  const expect = async (expected: number, ...command: Parameters<VolumeStage["script"]>) => {
    const { code, output } = await context.stage.script(...command);
    const what = `exit code of ${command[0]} ${command[1].join(" ").trim()}`;
    context.check(what, code === expected ? code : `${code}\n${output}`, expected);
    return output;
  };
  return {
    backUp: (code = 0, repairs = "") =>
      expect(code, "cli/appBackups/main.ts", ["backup", app, repairs, repairs]),
    list: () => expect(0, "cli/appBackups/main.ts", ["list", app]),
    restore: (code: number, args: readonly string[] = [], typing?: Typing) =>
      expect(code, "cli/appBackups/restore.ts", [app, ...args], typing),
    /** Checks the files, and that the application and its backups run. */
    runsWith: async (what: string, files: readonly string[]): Promise<void> => {
      context.check(what, await filesOf(app), files);
      context.check("what runs", await context.stage.active(app), ["backup", app]);
    },
  };
}
