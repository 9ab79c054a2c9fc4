// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { allSecretKeys } from "../secrets";
import { ofRun } from "./run";

/* Messages are written for a stack file and `hybrid`. A cluster with its settings in code has neither. */

const run = ofRun(() => ({ isInCode: false, warnings: new Set<string>() }));

const page = "docs/components.md";

const headings: Readonly<Record<string, string>> = {
  upgrade: "upgrade",
  "replace-node": "replace-a-node",
  "secret generate": "secrets",
};

/** Commands of other programs that do the same. */
const equivalents: Readonly<Record<string, string>> = {
  credentials: "pulumi stack output kubeconfig --show-secrets",
  doctor: "talosctl health",
  recover: "pulumi refresh",
};

const commands =
  "upgrade|replace-node|secret \\w+|recover|restore|destroy|credentials|doctor|status|render|backup|(?:node|app|state) \\w+";

/** In quotes, or up to the end of its clause. */
const otherCommand = new RegExp(
  `(['\`])hybrid (${commands})\\b.*?\\1|\\bhybrid (${commands})\\b.*?(?=[,;()]|\\.(?:\\s|$)| and | or |$)`,
  "gm",
);

/** A message for a program whose settings are an object: with their paths, and without commands that need a stack file. */
export function forCode(text: string): string {
  return text
    .replaceAll(
      /(?:run )?pulumi config (set|rm)(?: --stack \S+)? --path (?:--type \w+ )?(?:-- )?('?)hybrid:([^\s']+)\2( (?=\S))?/g,
      (_all, verb: string, _quote, key: string, space = "") =>
        verb === "set" ? `set settings.${key} to ` : `remove settings.${key}${String(space)}`,
    )
    .replaceAll(/\bhybrid:(\w+)\b(?!:\w)/g, (all, key: string) =>
      key === "policy" || allSecretKeys.includes(key) ? all : `settings.${key}`,
    )
    .replace(/^(Pulumi\.\S+\.yaml|The stack file) has /, "The settings have ")
    .replaceAll(/\bin (Pulumi\.\S+\.yaml|the stack file)/g, "in the settings")
    .replaceAll(/\bhybrid secret set (?=apps:)/g, "pulumi config set --secret ")
    .replaceAll(/\bhybrid secret set /g, "pulumi config set --secret hybrid:")
    .replaceAll(/(?<=pulumi config set --secret \S+) --from-file (\S+)/g, " < $1")
    .replaceAll(/that 'hybrid node add' prints/g, `of ${page}#without-the-command`)
    .replaceAll(/let ('hybrid node add .*?') write/g, "by $1, write")
    .replaceAll(
      /'hybrid backup' takes the first one now/g,
      "the next scheduled backup is the first",
    )
    .replaceAll(/\bhybrid up\b/g, "pulumi up")
    .replaceAll(otherCommand, (_all, _quote, quoted?: string, bare?: string) => {
      const command = quoted ?? bare ?? "";
      const other = equivalents[command];
      return other
        ? `'${other}'`
        : `the steps of ${page}#${headings[command] ?? "without-the-command"}`;
    });
}

/** From now on, the messages of this run are worded for settings in code. */
export function wordForCode(): void {
  run().isInCode = true;
}

export const isInCode = (): boolean => run().isInCode;

export const worded = (text: string): string => (isInCode() ? forCode(text) : text);

/** Changes the message of an error in place, so that it keeps its class. */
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
  await pulumi.log.warn(worded(text));
}
