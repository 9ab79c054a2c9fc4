import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { projectFiles } from "../../cli/stack/project/templates";
import { root } from "../../base/root";

/** Files without a key or data of the owner. An export of the state has its secrets encrypted. */
const harmless: readonly RegExp[] = [
  /^(ca|sealing)\.crt$/,
  /^(answers\.\w+|questions|volumes|s3\.json|galera\.json|plan\.json)$/,
  /^state-(before|after|with-home|without-home)\.json$/,
  /^(sealed\.new|apps\/login|Pulumi\.\$STACK)\.yaml$/,
];

/** The files that commands write by a redirection or an option, relative to the project. */
function writtenFiles(commands: string): readonly string[] {
  const writers = [
    String.raw`(?<=\s)>>? ?`,
    String.raw`\btee `,
    String.raw` (?:-keyout|-out|--output-file|--import-file) `,
    String.raw`\b(?:age|age-keygen) [^|\n]*?(?<= )(?:-o|--output) `,
    String.raw`\b(?:etcd snapshot|snapshot save) (?!restore)`,
    String.raw`\bconfig new (?:--\S+ \S+ )*`,
  ];
  const pattern = new RegExp(`(?:${writers.join("|")})"?([\\w$~/.][^\\s"';)]*)`, "g");
  const valueOf = (whole: string, name: string): string =>
    new RegExp(`\\b${name}=([\\w./-]+)`).exec(commands)?.[1] ?? whole;
  return [...commands.matchAll(pattern)]
    .map(([, file = ""]) => file.replace(/^\$([A-Z]+)$/, valueOf))
    .filter((file) => !/^([/~]|\$WORK\b|\d+$)/.test(file));
}

/** Blocks of shell commands, and commands in the text. */
const commandsOf = (page: string): string =>
  [...page.matchAll(/```sh.*\n([^]*?)```|(?<!`)`([^`\n]+)`/g)]
    .map(([, block, inline]) => block ?? inline)
    .join("\n");

const isIgnoredBy = (gitignore: string, file: string): boolean =>
  gitignore.split("\n").some((line) => line === file || line === `/${file.split("/")[0] ?? ""}/`);

const gitignores = [
  projectFiles[".gitignore"] ?? "",
  readFileSync(path.join(root, ".gitignore"), "utf8"),
];

const exposedFiles = (page: string): readonly string[] =>
  writtenFiles(commandsOf(page)).filter(
    (file) =>
      !harmless.some((pattern) => pattern.test(file)) &&
      !gitignores.every((gitignore) => isIgnoredBy(gitignore, file)),
  );

it("finds the files of a page that Git would commit", () => {
  const page =
    "Run `age-keygen -o new.txt`.\n```sh\npulumi stack export --show-secrets >state.json\ncat <in >keys/a 2>&1\n```";
  expect(exposedFiles(page)).toEqual(["new.txt", "state.json"]);
});

it("the manual writes keys and data only where Git ignores them", () => {
  const docs = path.join(root, "docs");
  const pages = readdirSync(docs, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".md"),
  );
  const exposed = ["../README.md", ...pages].flatMap((name) =>
    exposedFiles(readFileSync(path.join(docs, name), "utf8")).map((file) => `${name}: ${file}`),
  );
  expect(exposed).toEqual([]);
});
