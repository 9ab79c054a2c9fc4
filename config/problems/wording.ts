// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { ofRun } from "../../base/pulumi/run";
import { withoutDecrypted } from "./decrypted";
import { withReferences } from "./references";

/* Messages are written in the words of a stack file. For a cluster with its settings in code, they are translated here. */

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

export const isCommandForCode = (): boolean => isCommandInCode;

export const isInCode = (): boolean => isCommandInCode || (hasRunInCode && run().isInCode);

/** How the key of a secret ends. This layer does not know the secrets of the features. */
const secretEnding =
  /[a-z](Authorization|Certificate|Credentials|Key|KeyId|Password|Secret|Token|Url)$/;

/** Whether a program too has this path in the stack's configuration. */
export function staysInConfig(path: string): boolean {
  const section = path.replace(/\W.*/s, "");
  return section === "policy" || secretEnding.test(section);
}

/** A path of the settings as the owner of this run writes it. */
export const keyName = (path: string): string =>
  isInCode() && !staysInConfig(path) ? `settings.${path}` : `hybrid:${path}`;

/** Where the owner writes the settings of a stack. */
export const settingsPlace = (stack: string): string =>
  isInCode() ? "the program" : `Pulumi.${stack}.yaml`;

/** The command that creates a stack. */
export const stackCreation = (stack: string): string =>
  isInCode() ? `pulumi stack init ${stack}` : `hybrid init --stack ${stack}`;

/** Not within an image or a URN, no type token, and no argument of `pulumi config`. */
const sectionKey = /(?<=^|[\s('`])(?<!--path '?)hybrid:([a-z]\w*)\b(?![:-]\w)/g;

/** Not as the folder of other files, and not as the place of `hybrid:policy`. */
const placeOfSettings =
  /(?<!beside |relative to |hybrid:policy of )\b([Tt]he) stack file\b(?!: hybrid:policy)/g;

function lineForCode(line: string): string {
  const withKeys = withReferences(line, sectionKey, (key, section) =>
    staysInConfig(section) ? key : `settings.${section}`,
  );
  return withReferences(withKeys, placeOfSettings, (_, article) => `${article} program`);
}

/** A message with `settings.<section>` for `hybrid:<section>`, and "the program" for "the stack file". Quoted values stay. */
export const forCode = (text: string): string => text.split("\n").map(lineForCode).join("\n");

/** A message in the words of the owner of this run. Each text passes this where it leaves the program or the command. */
export const worded = (text: string): string => (isInCode() ? forCode(text) : text);

/** Words an error in place, so that it keeps its class. */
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
