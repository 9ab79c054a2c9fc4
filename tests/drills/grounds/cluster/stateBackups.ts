import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { localRemote } from "../../../../cli/backups/state/settings";
import type { DrillContext } from "../../harness/drill";
import type { Owner } from "../../harness/owner";

/** @returns a function that lists the files of the state backups that the owner's machine gets from now on */
export function newStateBackups({ project }: Owner): () => readonly string[] {
  const folder = localRemote(project);
  const list = (): readonly string[] =>
    (existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: "utf8" }) : [])
      .filter((file) => file.endsWith(".age"))
      .map((file) => path.join(folder, file));
  const earlier = list();
  return () => list().filter((file) => !earlier.includes(file));
}

/** Checks that a command backs up the state before and after its change. */
export async function withStateBackups<T>(
  context: DrillContext,
  work: () => Promise<T>,
): Promise<T> {
  const backups = newStateBackups(await context.stage.owner());
  const result = await work();
  context.check("state backups", backups().length, 2);
  return result;
}
