import { parse } from "yaml";
import { homeNode } from "../../../support/settings";
import { moreVps } from "../../fixture";
import { Editor, type Keys, keysOf } from "./editor";
import { answerTo, filledIn } from "./placeholders";

/** Makes an edit. `words` are the groups of its pattern, `path` is the setting that the message names. */
type Edit = (editor: Editor, words: readonly [string, string], path: string) => unknown;
type Edits = readonly (readonly [sentence: RegExp, edit: Edit])[];

/** Edits that leave no choice. */
const exactEdits: Edits = [
  [/^set (hybrid:\S+) to ([^<]+)$/, (file, [path, yaml]) => file.set(file.here(path), yaml)],
  [
    /^add ("[^<]+") to (hybrid:\S+)$/,
    (file, [yaml, path]) => file.append(file.here(path), parse(yaml)),
  ],
  [/^(?:rename or )?remove (hybrid:\S+)$/, (file, [path]) => file.remove(file.here(path))],
  [/^(move what you need to .*, then remove this key|remove it)$/, (file) => file.remove()],
  [/^rename \S+ to (\S+)$/, (file, [name]) => file.rename(name)],
  [/^write (\S+)(?:$| without quotes| for a)/, (file, [yaml]) => file.set(file.cursor.keys, yaml)],
  [
    /^write the value of (\S+) in quotes$/,
    (file, [path]) => file.set(file.here(path), `"${String(file.get(keysOf(path)))}"`),
  ],
  [/^add (\{[^<]*\})$/, (file, [yaml], path) => file.append(file.here(path), parse(yaml))],
  [
    /^indent (\S+) below a line "config:"$/,
    (file, [key]) => file.set(["config", key], JSON.stringify(file.get([key]))).remove(),
  ],
  [
    /^move it to (\S+), with the name (\S+)$/,
    (file, [list, name], path) =>
      file
        .set(keysOf(`${path}.name`), name)
        .append(keysOf(list), file.get(keysOf(path)))
        .remove(file.here(path)),
  ],
  [
    /^move its values to (\S+), then remove this entry$/,
    (file, [list], path) =>
      file
        .append(keysOf(list), ...(file.get(keysOf(`${path}.values`)) as unknown[]))
        .remove(file.here(path)),
  ],
];

const nodes = keysOf("nodes");
const below = (file: Editor, path: string, key: string): Keys => [...file.here(path), key];

/** Edits for which the owner chooses values. */
const openEdits: Edits = [
  [/^set (hybrid:\S+) to (.+)$/, (file, [path, yaml]) => file.set(file.here(path), filledIn(yaml))],
  [
    /^add (".+") to (hybrid:\S+)$/,
    (file, [yaml, path]) => file.append(file.here(path), parse(filledIn(yaml))),
  ],
  [/^set it to (.+)$/, (file, [what]) => file.set(file.cursor.keys, answerTo(what))],
  [/^make ((\S+) .+)$/, (file, [what, path]) => file.set(file.here(path), answerTo(what))],
  [
    /^give ((\S+) .+)$/,
    (file, [what, path]) => file.append(file.here(path), parse(answerTo(what))),
  ],
  [/^rename hybrid:/, (file) => file.rename("other")],
  [
    /^add (\{.*\}) to (\S+)$/,
    (file, [yaml, list]) => file.append(keysOf(list), parse(filledIn(yaml))),
  ],
  [
    /^(merge entries|publish fewer|remove VPS)/,
    (file, _, path) => file.shorten(file.here(path), 5),
  ],
  [/by a wildcard/, (file, _, path) => file.set(file.here(path), '["*.example.org"]')],
  [/^add a control plane/, (file) => file.append(file.here("nodes"), ...moreVps(1))],
  [
    /^set 'role: controlplane'/,
    (file) => [0, 1, 2].map((index) => file.set([...nodes, index, "role"], "controlplane")),
  ],
  [/^add another home worker/, (file) => file.append(file.here("nodes"), homeNode())],
  [
    /^choose a larger serverType/,
    (file) => [0, 1].map((index) => file.set([...nodes, index, "serverType"], "cpx51")),
  ],
  [
    /^raise localPathGiB/,
    (file) => [0, 1, 3].map((index) => file.set([...nodes, index, "localPathGiB"], "60")),
  ],
  [/lower contextTokens/, (file) => file.set(keysOf("inference.contextTokens"), "2048")],
  [/write its name relative/, (file, _, path) => file.set(file.here(path), "other")],
  [
    /^replace it by A and AAAA/,
    (file, _, path) =>
      file.set(below(file, path, "type"), "A").set(below(file, path, "values"), "[192.0.2.1]"),
  ],
  [
    /^add \{host: .* for each VPS$/,
    (file, _, path) =>
      file.append(file.here(path), { host: "ns2.example.org", node: "talos-vps-cp-1" }),
  ],
];

export const isExact = (sentence: string): boolean =>
  exactEdits.some(([pattern]) => pattern.test(sentence));

/** Returns a file after the edit that a sentence describes. */
export function edited(text: string, line: number, sentence: string, path = ""): string {
  for (const [pattern, edit] of [...exactEdits, ...openEdits]) {
    const [match, first = "", second = ""] = pattern.exec(sentence) ?? [];
    if (match === undefined) continue;
    const editor = new Editor(text, line);
    edit(editor, [first, second], path);
    return editor.document.toString();
  }
  throw new Error(`no edit for "${sentence}". Fix: add one to ${__filename}`);
}
