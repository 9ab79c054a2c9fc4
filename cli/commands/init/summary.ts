import { existsSync } from "node:fs";
import path from "node:path";
import { defaultVersions } from "../../../catalog/images";
import { readParsedStack } from "../../../platform/stackFile/stackFile";
import { textOrEmpty, valueAt } from "../../../base/values";
import { defaultTalosFor } from "../../../catalog/talosVersions";
import { linuxProblem } from "../../base/lab/linux";
import { table } from "../../base/terminal/table";
import { type Backend, describeBackend } from "../../deploy/interview/backend";
import { supportLines } from "../../deploy/preview/support";
import { identityFile, keysFolder } from "../../stack/passphrase";

type Row = readonly [name: string, meaning: string];

const todoLines = (todos: readonly string[]): readonly string[] =>
  todos.length === 0 ? [] : ["", "To do:", ...todos.map((todo) => `  ${todo}`)];

function versionLines(directory: string, stack: string): readonly string[] {
  const { sections } = readParsedStack(directory, stack);
  const named = (key: string): string => textOrEmpty(valueAt(sections, "cluster", key));
  const kubernetesVersion = named("kubernetesVersion") || defaultVersions.kubernetes;
  const talosVersion = named("talosVersion") || defaultTalosFor(kubernetesVersion);
  return supportLines({ talosVersion, kubernetesVersion });
}

export const trialSummaryOf = (
  directory: string,
  stack: string,
  todos: readonly string[],
): readonly string[] => [
  `Wrote Pulumi.${stack}.yaml with example values.`,
  ...versionLines(directory, stack),
  ...todoLines(todos),
  "",
  "Next:",
  table([
    [`hybrid preview --stack ${stack}`, "resources, cost and failure impact"],
    linuxProblem() === undefined
      ? [`hybrid lab --stack ${stack}`, "the cluster, simulated on this machine"]
      : [`hybrid map --stack ${stack}`, "a drawing of the cluster"],
    ["hybrid init", "a real cluster"],
  ]),
];

interface Result {
  readonly directory: string;
  readonly stack: string;
  readonly backend: Backend;
  readonly passphraseSource: string;
  readonly todos: readonly string[];
}

export function summaryOf(result: Result): readonly string[] {
  const { directory, stack, backend, passphraseSource, todos } = result;
  const identity = identityFile(directory);
  const isInFile = passphraseSource.startsWith(keysFolder);
  const keys: readonly Row[] = [
    ...(isInFile
      ? [[passphraseSource, "decrypts the secrets; each hybrid command reads it"] as const]
      : []),
    ...(existsSync(identity)
      ? [[path.relative(directory, identity), "decrypts the backups"] as const]
      : []),
  ];
  return [
    `The stack ${stack} is ready. Nothing is deployed yet.`,
    table([[`Pulumi.${stack}.yaml`, "your cluster, with encrypted secrets: commit it"], ...keys]),
    "",
    ...(keys.length > 0
      ? [`Git ignores ${keysFolder}/. Copy it to a safe place, such as a password manager.`]
      : []),
    ...(isInFile
      ? []
      : [
          `The passphrase is in no file of the project. Commands read ${passphraseSource}, or ask for it.`,
        ]),
    ...describeBackend(backend),
    ...versionLines(directory, stack),
    ...todoLines(todos),
    "",
    "Next:",
    table([
      ["hybrid preview", "resources, cost and failure impact"],
      ["hybrid up", "deploys the cluster, after a question"],
    ]),
  ];
}
