import { existsSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../../base/messageOf";
import { parseFacts } from "../../../config/run/runFacts";
import type { StackContext } from "../../stack/context";

/* The policy pack starts Helm and kubectl only for a program with a chart or a Kustomize directory. */

const renderers = ["helm", "kubectl"] as const;

/** Whether both programs are on PATH, so that no preview has to be repeated. */
export function hasRenderers({ PATH = "" }: NodeJS.ProcessEnv): boolean {
  const directories = PATH.split(path.delimiter);
  return renderers.every((name) =>
    directories.some((directory) => existsSync(path.join(directory, name))),
  );
}

/**
 * Installs the programs that the pack has missed in a preview. After a failure, the findings of that preview stay.
 *
 * @param factsFile of that preview
 * @returns whether to repeat the preview
 */
export async function installMissedRenderers(
  { prepare, terminal, interruption }: Pick<StackContext, "prepare" | "terminal" | "interruption">,
  factsFile: string,
): Promise<boolean> {
  const facts = existsSync(factsFile) ? parseFacts(readFileSync(factsFile, "utf8")) : [];
  const missed = renderers.filter((name) => facts.some((fact) => fact.missingProgram === name));
  let isInstalled = false;
  for (const name of missed) {
    try {
      await prepare({ tools: [name] });
      isInstalled = true;
    } catch (error) {
      interruption.throwIfAborted();
      terminal.warn(`warning: ${messageOf(error)}`);
    }
  }
  if (isInstalled) rmSync(factsFile);
  return isInstalled;
}
