import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { packageDirectory, projectDirectory } from "../../base/root";

/** Folders of a clone without an owner's own resources. */
const otherFolders: readonly string[] = [
  "base",
  "catalog",
  "cli",
  "config",
  "dist",
  "docs",
  "lab",
  "lib",
  "migrations",
  "node_modules",
  "platform",
  "policies",
  "sdks",
  "simulation",
  "tests",
  "tools",
];

function sourceFiles(directory: string): readonly string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry): readonly string[] => {
    const file = path.join(directory, entry.name);
    if (entry.isDirectory()) {
      const isOther = directory === packageDirectory && otherFolders.includes(entry.name);
      return isOther || /^\.|^node_modules$/.test(entry.name) ? [] : sourceFiles(file);
    }
    return /\.[cm]?[jt]s$|^Pulumi\..+\.ya?ml$/.test(entry.name) ? [file] : [];
  });
}

let sources: readonly { readonly file: string; readonly text: string }[] | undefined;

/** Whether a text contains a value as a literal of TypeScript, or as a value of YAML. */
function containsLiteral(file: string, text: string, value: string): boolean {
  const quoted = ['"', "'", "`"].some((quote) => text.includes(`${quote}${value}${quote}`));
  const ends = /\.ya?ml$/.test(file) ? ["\n", "\r", ",", "}", " }", " #"] : ["\n"];
  const isPlain = ends.some((end) => text.includes(`: ${value}${end}`));
  return quoted || isPlain || text.includes(JSON.stringify(value));
}

/**
 * The source file that contains a value in clear. The engine marks every value of a Secret as secret,
 * so only the sources show whether it was encrypted in the stack file.
 */
export function fileWithLiteral(value: string): string | undefined {
  const root = projectDirectory();
  sources ??= sourceFiles(root).map((file) => ({ file, text: readFileSync(file, "utf8") }));
  const decoded = Buffer.from(value, "base64").toString("utf8");
  const isBase64 = Buffer.from(decoded, "utf8").toString("base64") === value;
  const found = sources.find(({ file, text }) =>
    [value, ...(isBase64 ? [decoded] : [])].some((form) => containsLiteral(file, text, form)),
  );
  return found && path.relative(root, found.file);
}
