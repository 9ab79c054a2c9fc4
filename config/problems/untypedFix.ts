import { type Change, changesFix, type Remedy, remedyText, typeOption } from "./fix";

/* Reads a fix that is stated as text. New checks state theirs with `fix.ts`. */

const word = String.raw`(?:'[^']*'|\\'|[\w./:-])+`;
const command = new RegExp(
  String.raw`pulumi config (?:set|rm) --path (?:--type (\w+) )?(?:-- )?(${word})(?: (${word}))?`,
  "g",
);
const unquote = (text: string): string => text.replaceAll(/'([^']*)'|\\(')/g, "$1$2");

/** The changes that the `pulumi config` commands in a text make. */
export const changesOf = (fix: string): readonly Change[] =>
  [...fix.matchAll(command)].map(([, type, key = "", quoted]) => {
    const path = unquote(key).replace("hybrid:", "");
    if (quoted === undefined) return { path };
    const text = unquote(quoted);
    const isText = type === undefined ? typeOption(text) === "" : type === "string";
    return { path, value: isText ? text : (JSON.parse(text) as number | boolean) };
  });

/** Adds the stack to the `pulumi config` commands in a text. Without it, they change the selected stack. */
const withStack = (text: string, stack: string): string =>
  text.replaceAll(/pulumi config (set|rm)(?= --(?!stack))/g, `$& --stack ${stack}`);

/** The remedy of a fix that is stated as text. */
export function remedyIn(fix: string, stack?: string): Remedy {
  const [, edit] = /^in the stack file, (.*)$/s.exec(fix) ?? [];
  if (edit !== undefined) return { kind: "edit", edit };
  const [, key, from] =
    /^(?:pulumi config set --secret|hybrid secret set) (\S+)(?: --from-file (\S+))?$/.exec(fix) ??
    [];
  if (key !== undefined) return { kind: "secret", key, ...(from !== undefined && { from }) };
  const changes = changesOf(fix).map((change): Change =>
    /^<.*>$/.test(String(change.value)) ? { ...change, isPlaceholder: true } : change,
  );
  const [, alternative] = /^(.*?), or run pulumi config /.exec(fix) ?? [];
  const { remedy } = changesFix(changes, alternative);
  return changes.length > 0 && remedyText(remedy) === fix
    ? remedy
    : { kind: "text", text: stack === undefined ? fix : withStack(fix, stack) };
}
