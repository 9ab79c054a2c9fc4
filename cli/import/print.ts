import { Document, isPair, isScalar, visit } from "yaml";
import { entryOf } from "../../config/planning/readyMadeSettings";
import { isRecord } from "../../config/values";
import { membersOf } from "./pods";
import type { ImportedApp, Translation } from "./translate";

/** A name from the compose file cannot end the comment, or control the terminal. */
const comment = (text: string): string =>
  `# ${text.replaceAll(/\uE000(\w+)\uE001/g, "$${$1}").replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, "?")}`;

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `- ${line}.`)].map(comment);

/** Removes the keys without a value. An empty list of `mounts` has a meaning. */
function compact(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(compact);
  if (!isRecord(value)) return value;
  const isEmpty = (child: unknown): boolean =>
    child === undefined || (typeof child === "object" && Object.keys(child ?? {}).length === 0);
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key, child]) => !isEmpty(child) || (key === "mounts" && child !== undefined))
      .map(([key, child]) => [key, compact(child)]),
  );
}

/** Pulumi reads more unquoted texts as numbers, dates and booleans than YAML 1.2 does. */
const isPlain = (text: string): boolean =>
  /^[A-Za-z/_][\w./@-]*(:[\w./@-]+)*$/.test(text) &&
  !/^(y|n|yes|no|on|off|true|false|null|nan|inf)$/i.test(text);

function yamlOf(entry: unknown): readonly string[] {
  const document = new Document([compact(entry)], { aliasDuplicateObjects: false });
  visit(document, {
    Scalar: (_, scalar) => {
      if (typeof scalar.value !== "string" || isPlain(scalar.value)) return;
      scalar.type = "QUOTE_DOUBLE";
    },
    Collection: (_, node, path) => {
      const parent = path.at(-1);
      const key = isPair(parent) && isScalar(parent.key) ? parent.key.value : undefined;
      const isShort = JSON.stringify(node.toJSON()).length < 70;
      node.flow = isShort && path.length > 2 && !["env", "secrets"].includes(String(key));
    },
  });
  const options = { lineWidth: 0, doubleQuotedAsJSON: true };
  // JSON leaves these as they are, and Pulumi's parser takes some for line ends.
  const escaped = (letter: string): string =>
    `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return document
    .toString(options)
    .replaceAll(/[\x7f-\x9f\u2028\u2029\ufeff]/g, escaped)
    .trimEnd()
    .split("\n");
}

function linesOf({ pod, entry, readyMade, notes, givenSecrets }: ImportedApp): readonly string[] {
  const sources = membersOf(pod).map((service) => {
    if (service === pod.database) return `${service.name} as 'database'`;
    return service === pod.cache ? `${service.name} as 'cache'` : service.name;
  });
  const hostname = pod.hostnames[0] ?? `${pod.name}.example.org`;
  const isAtHome = entry["site"] === "home" && entryOf({ use: readyMade })?.database !== undefined;
  const proposal = [
    "A ready-made application can replace this entry, with safe defaults (docs/ready-made.md):",
    `- { use: ${readyMade}, hostname: ${hostname}${isAtHome ? ", database: { site: home }" : ""} }`,
  ];
  const commands = givenSecrets.map(([key, variable]) =>
    comment(`Set ${variable}: hybrid secret set apps:${key}`),
  );
  return [
    comment(`From ${sources.join(", ")}.`),
    ...(readyMade === undefined ? [] : proposal.map(comment)),
    ...section("Not carried over:", notes),
    ...commands,
    ...yamlOf(entry),
  ];
}

/** The section `hybrid:apps`, indented as in a stack file, with all remarks as comments. */
export function printed({ apps, notes, managedKeys }: Translation): string {
  const has = (key: string): boolean =>
    apps.some(({ entry }) => JSON.stringify(compact(entry)).includes(`"${key}":`));
  const remarks = [
    has("hostname") &&
      "A host name is public. If the first visitor becomes administrator, add 'login: proxy' or 'access: home'",
    (has("volumes") || has("database")) &&
      "Volumes and databases start empty. Check the sizes, in GiB",
    has("generate") &&
      "Passwords and keys are generated anew. For data that needs the old key, write {config: <key>}",
    apps.some(({ entry }) => entry["memoryLimitMiB"] === undefined) &&
      "A container without 'memoryLimitMiB' is stopped above 512 MiB",
    apps.some(({ entry }) => entry["podSecurity"] === "privileged") &&
      "'podSecurity: privileged' allows capabilities that can endanger the node. Remove those that are not needed",
    managedKeys.length > 0 && `The cluster makes these keys unnecessary: ${managedKeys.join(", ")}`,
  ].filter((remark) => remark !== false);
  const lines = [
    ...section("Before you deploy:", remarks),
    ...section("Not carried over:", notes),
    ...(apps.length === 0 ? [] : ["hybrid:apps:"]),
    ...apps.flatMap((app, index) =>
      [...(index > 0 ? [""] : []), ...linesOf(app)].map((line) => line && `  ${line}`),
    ),
  ];
  return lines.map((line) => line && `  ${line}`).join("\n");
}
