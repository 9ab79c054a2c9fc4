import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  objectsAt,
  textAt,
} from "../../../base/json";
import { expandVariables } from "../../support/expansion";
import { textsIn } from "../../support/workloads";

/* Finds the shell scripts and the Python in the inputs of resources. */

/** `sh` is dash, or an unknown shell. `busybox` is the `sh` of an image with BusyBox. */
export type Dialect = "sh" | "busybox" | "bash" | "python";

export interface Script {
  /** Where the script was found. */
  readonly origin: string;
  readonly dialect: Dialect;
  readonly text: string;
}

const busyBoxImage = /busybox|alpine|\/(restic|rclone|helmfile):/;

/** The Python that a shell script passes to its interpreter, or to the shell of Django. */
const embeddedPython =
  /\bpython3? - <<'(?<end>\w+)'\n(?<document>[^]*?)\n\k<end>$|\bpython3? (?:\S+ shell )?-c '(?<word>[^']*)'/gm;

const embeddedShell = /\bsh -e?s\b.*<<'(\w+)'\n([^]*?)\n\1$/gm;

/** A shell that runs the text of a variable or of an argument. */
const innerShell = /\b(sh|bash) (-e?c) "\$(\w+)"/g;

/** A script, and the scripts that it passes to other interpreters. */
const withEmbedded = (script: Script): readonly Script[] => [
  script,
  ...[...script.text.matchAll(embeddedShell)].map(([, , text = ""]) => ({ ...script, text })),
  ...[...script.text.matchAll(embeddedPython)].map(({ groups }): Script => ({
    origin: script.origin,
    dialect: "python",
    text: groups?.["document"] ?? groups?.["word"] ?? "",
  })),
];

/** A script in a template of Crossplane, with each branch on its own line. */
const withAllBranches = (text: string): string =>
  text.replaceAll(/\{\{ (if .*?|else|end) \}\}/g, "\n").replaceAll(/\{\{ .*? \}\}/g, "value");

/** The scripts of a command line such as `sh -c <script> <arguments>`. */
export function scriptsOfCommand(
  origin: string,
  words: readonly string[],
  sh: Dialect = "sh",
  variables: ReadonlyMap<string, string> = new Map(),
): readonly Script[] {
  const start = words.findIndex((word) => /(^|\/)(sh|bash|python3?)$/.test(word));
  const option = words.findIndex((word, index) => index > start && /^-[a-z]*c[a-z]*$/.test(word));
  if (start < 0 || option < 0) return [];
  const [flags = "", text = "", ...args] = words.slice(option);
  const program = words[start] ?? "";
  if (program.includes("python")) return [{ origin, dialect: "python", text }];
  const dialect = program.endsWith("bash") ? "bash" : sh;
  const inner = [...text.matchAll(innerShell)].flatMap(([, shell = "", its = "", name = ""]) =>
    scriptsOfCommand(origin, [shell, its, variables.get(name) ?? args[Number(name)] ?? ""], sh),
  );
  const options = flags.includes("e") ? "set -e; " : "";
  return [...withEmbedded({ origin, dialect, text: options + withAllBranches(text) }), ...inner];
}

/** Authentik runs an expression as the body of a function, and gives it these names. */
const authentikFunction = (expression: string): string =>
  `def expression(request, ak_client_ip, ak_is_group_member):\n${expression.replaceAll(/^/gm, "    ")}`;

function scriptsOfText(origin: string, key: string, text: string): readonly Script[] {
  if (key.endsWith(".py")) return [{ origin, dialect: "python", text }];
  if (key === "blueprint.yaml") {
    return [...text.matchAll(/"?\bexpression"?: ("(?:[^"\\]|\\.)*")/g)].map(([, quoted = ""]) => ({
      origin,
      dialect: "python",
      text: authentikFunction(JSON.parse(quoted) as string),
    }));
  }
  if (key.endsWith(".sh") || /^#!.*sh\b/.test(text)) {
    return withEmbedded({ origin, dialect: /^#!.*bash/.test(text) ? "bash" : "sh", text });
  }
  // Variables, annotations and Crossplane's templates contain pods, as JSON on one line.
  return (text.match(/^\[?\{".*"command":.*[\]}]$/gm) ?? []).flatMap((line) =>
    scriptsIn(origin, JSON.parse(line) as Json),
  );
}

/** The scripts of commands, probes and hooks, and the files with a script, anywhere in a value. */
export function scriptsIn(
  origin: string,
  value: Json,
  container: JsonObject = {},
): readonly Script[] {
  if (isList(value)) return value.flatMap((item) => scriptsIn(origin, item, container));
  if (!isObject(value)) return [];
  const own = "image" in value ? value : container;
  const variables = new Map(
    objectsAt(own, "env").map((variable) => [
      textAt(variable, "name"),
      expandVariables(textAt(variable, "value"), new Map()),
    ]),
  );
  const words = [value["command"], value["args"]]
    .flatMap(textsIn)
    .map((word) => expandVariables(word, new Map()));
  // The image of GitLab runs such a variable with bash.
  if (textAt(value, "name").endsWith("_SCRIPT")) {
    return [{ origin, dialect: "bash", text: textAt(value, "value") }];
  }
  const sh = busyBoxImage.test(textAt(own, "image")) ? "busybox" : "sh";
  return [
    ...scriptsOfCommand(`${origin} ${textAt(own, "name")}`.trim(), words, sh, variables),
    ...Object.entries(value).flatMap(([key, inner]) =>
      typeof inner === "string"
        ? scriptsOfText(`${origin} ${key}`, key, inner)
        : scriptsIn(origin, inner, own),
    ),
  ];
}
