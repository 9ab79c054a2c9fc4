import { cel } from "../../../../base/kubernetes/admissionPolicy";
import { findingsOf, type Rule } from "../rule";
import { workloadResources } from "../workloads";

/* The patterns of `policies/read/literalCredentials.ts`, without lookaheads, which CEL lacks. So Python is plain text here. */

const credentialKey = cel("(?i)(password|passwd|token|(api|private|secret|access)[-_]?key)s?$");
const referenceKey = cel("(?i)^existing|(ref|name|path|file|accounttoken|secretkey)$");
const assignment = String.raw`(password|passwd|token|((api|private)[-_]?|(secret|access)[-_])key)["']?[ \t]*[=:][ \t]*`;
const codeLine = cel(`(?i)${assignment}["'\`][^"'\`$]`);
/** Finds assignments, and comments, so that an assignment within a comment is not found. */
const candidates = cel(String.raw`(?i)#.*|${assignment}["']?[^\s"'$\\{}<(\[][^\s,}]*`);
const harmless = cel(String.raw`(?i)^#|^[^=:]*[=:][ \t]*((true|false)$|["']?os\.environ/)`);
const privateKey = cel("-----BEGIN ([A-Z]+ )*PRIVATE KEY-----|AGE-SECRET-KEY-1");

const isCredentialName = (name: string): string =>
  `${name}.matches(${credentialKey}) && !${name}.matches(${referenceKey})`;

/** CEL for whether the entry `key` of a ConfigMap, with this text, has a credential. */
const credentialEntryExpression = (
  text: string,
): string => `${text} != '' && (${isCredentialName("key")}
  || ${text}.matches(${privateKey})
  || (key.lowerAscii().endsWith('.js') ? ${text}.matches(${codeLine})
    : ${text}.findAll(${candidates}).exists(one, !one.matches(${harmless}))))`;

/** Whether the value of the variable `e` contains another one that is not a plain text. */
const isReference = `c.env.exists(other, (has(other.valueFrom) || other.?value.orValue('').contains('$('))
  && other.name != e.name && e.value.contains('$(' + other.name + ')'))`;

export const credentials: Rule = {
  name: "credentials-are-not-literals",
  resources: [...workloadResources, { group: "", resources: ["configmaps"] }],
  // Searching a ConfigMap of several hundred KiB costs more than the API server allows.
  failsOpen: true,
  findings: ({ object, containers }) => [
    `${object}.?data.orValue({}).map(key, ${credentialEntryExpression(`${object}.data[key]`)}, 'has a credential in data.' + key)`,
    findingsOf(
      containers,
      "c",
      `c.?env.orValue([]).map(e, e.?value.orValue('') != '' && ${isCredentialName("e.name")} && !${isReference},
        'has a credential in variable ' + e.name)`,
    ),
  ],
  fix: "replace the credential, store the new one in a Secret, and refer to the Secret.",
};
