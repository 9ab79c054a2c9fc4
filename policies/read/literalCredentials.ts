import { checkEach, collectUnknowns } from "../engine/unknown";
import { elementReaders, isRecord } from "../../base/values";

const word = "(?:password|passwd|token|api[-_]?key|private[-_]?key|secret[-_]?key|access[-_]?key)";
const credentialKey = new RegExp(`${word}s?$`, "i");
/** Keys that refer to a credential. */
const referenceKey = /^existing|ref$|name$|path$|file$|(?:service)?accounttoken$|secretkey$/i;
/** In free text, "secretKey" is a field of a reference. */
const lineWord =
  "(?:password|passwd|token|api[-_]?key|private[-_]?key|secret[-_]key|access[-_]key)";
/** A name of a credential, up to the value that it gets. */
const assignment = String.raw`\b[\w-]*${lineWord}["']?[ \t]*[=:][ \t]*`;

/** How the files of one language set a credential to a literal. */
interface Syntax {
  /** Matches what reads a variable, and is removed first. Its first group stays. */
  readonly variables?: RegExp;
  readonly literalAssignment: RegExp;
}

/** Outside of comments, any value but a boolean or a reference. `os.environ/NAME` is LiteLLM's reference to a variable. */
const settings: Syntax = {
  literalAssignment: new RegExp(
    String.raw`^[^#\n]*${assignment}(?!(?:true|false)(?:[\s,}]|$))["']?(?!os\.environ/)[^\s"'$\\{}<(\[]`,
    "im",
  ),
};

/** Only quoted text is a literal. */
const javaScript: Syntax = {
  literalAssignment: new RegExp(`${assignment}["'\`][^"'\`$]`, "i"),
};

const pythonString = `"""[^]*?"""|'''[^]*?'''|".*?"|'.*?'`;
const lookupWithDefault = String.raw`[\w.]*\bget(?:env)?\([^(),]*,\s*(?:default=)?["'][^"']`;
/** A name in front of a quote is the prefix of a string. */
const assignedName = String.raw`[=:][ \t]*(?!${lookupWithDefault})[a-z_]\w*\b(?!["'])`;

/** A string can contain settings, such as those of a connection. Outside of strings, a name is a variable. */
const python: Syntax = {
  variables: new RegExp(`(${pythonString})|${assignedName}`, "gi"),
  literalAssignment: settings.literalAssignment,
};

function syntaxOf(fileName: string): Syntax {
  if (fileName.toLowerCase().endsWith(".js")) return javaScript;
  if (fileName.endsWith(".py")) return python;
  return settings;
}

const privateKey = /-----BEGIN (?:[A-Z]+ )*PRIVATE KEY-----|AGE-SECRET-KEY-1/;

/** Annotations, which may contain the hash of a Secret. */
const freeText = ["annotations", "podAnnotations"];

/** Whether a key has a credential as its value. */
export function isCredentialName(name: string): boolean {
  return credentialKey.test(name) && !referenceKey.test(name);
}

const holdsPrivateKey = (text: string): boolean => privateKey.test(text);

/** Whether a file contains a private key or a credential. */
export function holdsCredential(fileName: string, text: string): boolean {
  const { variables, literalAssignment } = syntaxOf(fileName);
  const literals = variables ? text.replace(variables, "$1") : text;
  return holdsPrivateKey(text) || literalAssignment.test(literals);
}

/** Calls `visit` with the path and the text of every literal credential in a record. */
export function eachLiteral(
  value: unknown,
  visit: (path: string, text: string) => void,
  path = "",
): void {
  if (Array.isArray(value)) {
    collectUnknowns(
      elementReaders(value).map((read, index) => () => {
        eachLiteral(read(), visit, `${path}[${index}]`);
      }),
    );
    return;
  }
  if (!isRecord(value)) return;
  checkEach(
    Object.keys(value).filter((key) => !freeText.includes(key)),
    (key) => {
      const child = value[key];
      const at = path === "" ? key : `${path}.${key}`;
      if (typeof child !== "string") eachLiteral(child, visit, at);
      else if (child !== "" && (isCredentialName(key) || holdsPrivateKey(child))) visit(at, child);
    },
  );
}
