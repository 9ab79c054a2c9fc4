// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { allSecretKeys } from "../names/coreSecrets";
import { ofRun } from "../../base/pulumi/run";
import { withoutDecrypted } from "./decrypted";

/*
 * A cluster with its settings in code has neither a stack file nor the command. The path and the remedy of a problem
 * are printed for it. Free text can contain an owner's values, so it stays as it is, and gets a note.
 */

const run = ofRun(() => ({ isInCode: false, warnings: new Set<string>() }));

/** Until it is set, nothing here loads Pulumi's SDK, which a command would wait for. */
let hasRunInCode = false;

/** From now on, the messages of this run are worded for settings in code. */
export function wordForCode(): void {
  hasRunInCode = true;
  run().isInCode = true;
}

/** A command has no run: its process works on one stack. */
let isCommandInCode = false;

/** The same for the messages of a command. */
export function wordCommandForCode(isOn: boolean): void {
  isCommandInCode = isOn;
}

export const isInCode = (): boolean => isCommandInCode || (hasRunInCode && run().isInCode);

const staysInConfig = (key: string): boolean => key === "policy" || allSecretKeys.includes(key);

/** A path of the settings as the owner of this run writes it. */
export const keyName = (path: string): string =>
  isInCode() && !staysInConfig(path) ? `settings.${path}` : `hybrid:${path}`;

const page = "docs/pulumi/components.md";
const noteStart = "\nWith settings in code: ";

/** What replaces a command of `hybrid`. */
const equivalents: Readonly<Record<string, string>> = {
  up: "run 'pulumi up'",
  upgrade: `see ${page}#upgrade`,
  "replace-node": `see ${page}#replace-a-node`,
  secret: `see ${page}#secrets`,
  credentials: "run 'pulumi stack output kubeconfig --show-secrets'",
  doctor: "run 'talosctl health'",
  recover: "run 'pulumi refresh'",
};

const command =
  /(?<=\bhybrid )(up|upgrade|replace-node|secret|recover|restore|destroy|credentials|doctor|status|render|backup|node|app|state)\b/g;

/** Adds a line on the keys and commands that a text names, for a program with settings in code. */
function forCode(text: string): string {
  if (text.includes(noteStart)) return text;
  const keys = text.match(/(?<=(?:^|[\s(])hybrid:)\w+\b(?!:\w)/g) ?? [];
  const notes = new Set([
    ...keys.filter((key) => !staysInConfig(key)).map((key) => `hybrid:${key} is settings.${key}`),
    ...(text.match(command) ?? []).map(
      (name) => `for 'hybrid ${name}', ${equivalents[name] ?? `see ${page}#without-the-command`}`,
    ),
  ]);
  return notes.size === 0 ? text : text + noteStart + [...notes].join("; ");
}

/** Adds that line only if this run has its settings in code. */
export const worded = (text: string): string => (isInCode() ? forCode(text) : text);

/** Adds that line to an error in place, so that it keeps its class. */
export function wordedError(error: unknown): unknown {
  if (!(error instanceof Error) || worded(error.message) === error.message) return error;
  const message = worded(error.message);
  return Object.assign(error, { message, stack: message });
}

/** Prints a warning once in a run. */
export async function warn(text: string): Promise<void> {
  const { warnings } = run();
  if (warnings.has(text)) return;
  warnings.add(text);
  await pulumi.log.warn(worded(withoutDecrypted(text)));
}
