import { collectUnknowns } from "../engine/unknown";
import { elementReaders, isRecord } from "../../config/base/values";

const word = "(?:password|passwd|token|api[-_]?key|private[-_]?key|secret[-_]?key|access[-_]?key)";
const credentialKey = new RegExp(`${word}s?$`, "i");
/** Keys that refer to a credential. */
const referenceKey = /^existing|ref$|name$|path$|file$|(?:service)?accounttoken$|secretkey$/i;
/** In free text, "secretKey" is a field of a reference. */
const lineWord =
  "(?:password|passwd|token|api[-_]?key|private[-_]?key|secret[-_]key|access[-_]key)";
/** A line that sets a credential to a literal other than a boolean. `os.environ/NAME` is LiteLLM's reference to a variable. */
const credentialLine = new RegExp(
  `^[^#\\n]*\\b[\\w-]*${lineWord}["']?[ \\t]*[=:][ \\t]*(?!(?:true|false)(?:[\\s,}]|$))["']?(?!os\\.environ/)[^\\s"'$\\\\{}<(\\[]`,
  "im",
);
/** In a file of code, only quoted text is a literal. */
const codeLine = new RegExp(`\\b[\\w-]*${lineWord}["']?[ \\t]*[=:][ \\t]*["'\`][^"'\`$]`, "i");
const codeFile = /\.js$/i;
/** A string of Python, or a name that is assigned outside of strings and starts no lookup with a literal default. */
const pythonName =
  /("""[^]*?"""|'''[^]*?'''|".*?"|'.*?')|[=:][ \t]*(?![\w.]*\bget(?:env)?\([^(),]*,\s*(?:default=)?["'][^"'])[a-z_]\w*\b(?!["'])/gi;
const privateKey = /-----BEGIN (?:[A-Z]+ )*PRIVATE KEY-----|AGE-SECRET-KEY-1/;

/** Annotations, which may contain the hash of a Secret. */
const freeText = ["annotations", "podAnnotations"];

/** Whether a key has a credential as its value. */
export function isCredentialName(name: string): boolean {
  return credentialKey.test(name) && !referenceKey.test(name);
}

/** Whether a file contains a private key or a credential. */
export function holdsCredential(fileName: string, text: string): boolean {
  const line = codeFile.test(fileName) ? codeLine : credentialLine;
  const literals = fileName.endsWith(".py") ? text.replace(pythonName, "$1") : text;
  return privateKey.test(text) || line.test(literals);
}

const holdsPrivateKey = (text: string): boolean => privateKey.test(text);

/** Calls `visit` with the path of every literal credential in a record. */
export function eachLiteral(value: unknown, visit: (path: string) => void, path = ""): void {
  if (Array.isArray(value)) {
    collectUnknowns(
      elementReaders(value).map((read, index) => () => {
        eachLiteral(read(), visit, `${path}[${index}]`);
      }),
    );
    return;
  }
  if (!isRecord(value)) return;
  collectUnknowns(
    Object.keys(value)
      .filter((key) => !freeText.includes(key))
      .map((key) => () => {
        const child = value[key];
        const at = path === "" ? key : `${path}.${key}`;
        if (typeof child !== "string") eachLiteral(child, visit, at);
        else if (child !== "" && (isCredentialName(key) || holdsPrivateKey(child))) visit(at);
      }),
  );
}
