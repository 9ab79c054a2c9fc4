import { Document, isPair, isScalar, visit } from "yaml";
import { marksIn } from "../../../platform/apps/checks/markedValues";
import { programSecret } from "../../../platform/apps/model/names";
import { entryOf } from "../../../platform/apps/model/readyMadeSettings";
import { isRecord } from "../../../base/values";
import { indentedLines } from "../../stack/project/stackEdit";
import { defaultLimitMiB } from "./container";
import { membersOf } from "./pods";
import type { ImportedApp, Translation } from "./translate";
import { withUnsetNames } from "./variables";

/** A name from the compose file cannot end the comment, or control the terminal. */
const comment = (text: string): string =>
  `# ${withUnsetNames(text).replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, "?")}`;

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `- ${line}.`)];

/** Removes the keys without a value. An empty list of `mounts` has a meaning. */
export function compact(value: unknown): unknown {
  if (typeof value === "string") return withUnsetNames(value);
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

/** A program can have these settings in its database or in a file, where the import does not see them. */
function gatewayLine({ pod, entry }: ImportedApp): string | undefined {
  const text = JSON.stringify(entry);
  const settings = [
    !text.includes('"$(HYBRID_URL)') && "its public URL to $(HYBRID_URL)",
    !text.includes("$(HYBRID_PROXY_CIDR)") && "its trusted proxies to $(HYBRID_PROXY_CIDR)",
  ].filter((setting) => setting !== false);
  if (pod.hostnames.length === 0 || settings.length === 0) return undefined;
  return `The Gateway is its HTTPS proxy. If the program has such settings, set ${settings.join(", and ")}.`;
}

function linesOf(app: ImportedApp): readonly string[] {
  const { pod, entry, readyMade, notes, givenSecrets, passwords } = app;
  const sources = membersOf(pod).map((service) => {
    if (service === pod.database) return `${service.name} as 'database'`;
    if (service === pod.vpn) return `${service.name} as 'vpn'`;
    return service === pod.cache ? `${service.name} as 'cache'` : service.name;
  });
  const hostname = pod.hostnames[0] ?? `${pod.name}.example.org`;
  const isAtHome = entry["site"] === "home" && entryOf({ use: readyMade })?.database !== undefined;
  const proposal = [
    "A ready-made application can replace this entry, with safe defaults (docs/applications/ready-made.md):",
    `- { use: ${readyMade}, hostname: ${hostname}${isAtHome ? ", database: { site: home }" : ""} }`,
  ];
  const remarks = [
    `From ${sources.join(", ")}.`,
    ...(readyMade === undefined ? [] : proposal),
    gatewayLine(app),
    ...section("Not carried over:", notes),
    ...givenSecrets.map(([key, variable]) => `Set ${variable}: hybrid secret set apps:${key}`),
    ...passwords.map(
      (variable) =>
        `Read ${variable}: kubectl -n ${pod.name} get secret ${programSecret} -o jsonpath='{.data.${variable}}' | base64 -d`,
    ),
  ];
  return [...remarks.filter((line) => line !== undefined).map(comment), ...yamlOf(entry)];
}

/** The entries as a list without indentation, each with its comments. */
export const entryListLines = ({ apps }: Translation): readonly string[] =>
  apps.flatMap((app, index) => [...(index > 0 ? [""] : []), ...linesOf(app)]);

/** The comments on the compose file as a whole. */
export function remarkLines({ apps, notes, managedKeys }: Translation): readonly string[] {
  const limitMiB = defaultLimitMiB(String(apps[0]?.entry["site"]));
  const guessed = apps.flatMap(({ pod }) =>
    pod.isPortGuessed && !pod.portQuestion ? pod.name : [],
  );
  const marks = apps.flatMap(({ entry }) => marksIn(entry, [])).length;
  const has = (key: string): boolean =>
    apps.some(({ entry }) => JSON.stringify(compact(entry)).includes(`"${key}":`));
  const remarks = [
    marks > 0 && `Replace each value <decide: …>, ${marks} in all. The preview refuses them`,
    guessed.length > 0 &&
      `'port' is a guess for ${guessed.join(", ")}. It must serve HTTP, and the pod restarts while it is closed`,
    has("hostname") &&
      "A host name is public. If the first visitor becomes administrator, or a default password works, add 'login: proxy' or 'access: home'",
    (has("volumes") || has("database")) &&
      "Volumes and databases start empty, also where Docker copied the files of an image: see 'hybrid app copy'. Check the sizes, in GiB",
    (has("health") || has("healthCommand")) &&
      "A pod whose health check fails gets no requests. Remove a check that 'docker ps' shows as unhealthy",
    has("generate") &&
      "Passwords and keys are generated anew. For data that needs the old ones, import with --write",
    apps.some(({ entry }) => entry["memoryLimitMiB"] === limitMiB) &&
      `A container without a memory limit gets ${limitMiB} MiB, and is stopped above it. Compare with 'docker stats'`,
    apps.some(({ entry }) => entry["podSecurity"] === "privileged") &&
      "'podSecurity: privileged' allows capabilities that can endanger the node. Remove those that are not needed",
    managedKeys.length > 0 && `The cluster makes these keys unnecessary: ${managedKeys.join(", ")}`,
  ].filter((remark) => remark !== false);
  return [...section("Before you deploy:", remarks), ...section("Not carried over:", notes)].map(
    comment,
  );
}

/** The section `hybrid:apps`, indented as in a stack file, with all remarks as comments. */
export function printed(translation: Translation): string {
  const key = translation.apps.length === 0 ? [] : ["hybrid:apps:"];
  return indentedLines(
    [...remarkLines(translation), ...key, ...indentedLines(entryListLines(translation), 2)],
    2,
  ).join("\n");
}
