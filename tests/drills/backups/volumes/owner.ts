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
  const expect = async (expected: number, ...command: Parameters<VolumeStage["hybrid"]>) => {
    const { code, output } = await context.stage.hybrid(...command);
    const what = `exit code of hybrid ${command[0].join(" ")}`;
    context.check(what, code === expected ? code : `${code}\n${output}`, expected);
    return output;
  };
  return {
    backUp: (code = 0, ...options: readonly string[]) =>
      expect(code, ["app", "backup", app, ...options]),
    list: () => expect(0, ["app", "backups", app]),
    restore: (code: number, options: readonly string[] = [], typing?: Typing) =>
      expect(code, ["app", "restore", app, ...options], typing),
    /** Checks the files, and that the application and its backups run. */
    runsWith: async (what: string, files: readonly string[]): Promise<void> => {
      context.check(what, await filesOf(app), files);
      context.check("what runs", await context.stage.active(app), ["backup", app]);
    },
  };
}
