import { isPlainHttp, lanAddressesOf, lanNodesOf } from "../../../platform/apps/model/lanAddress";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { appsIn } from "../../../platform/apps/model/resolved";
import { stoppedAnnotation } from "../../../platform/apps/model/stopped";
import { imageVersion } from "../../../platform/apps/images/version";
import { type Json, numberAt, objectsAt, textAt, valueAt } from "../../../base/json";
import { diskName } from "../../../config/sections/machine";
import { locationOf } from "../../../config/model/nodes/labels";
import { sum } from "../../../base/sum";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import { sharedStorageClass } from "../../../config/sections/sharedStorage";
import { toStrings } from "../../../base/values";
import { isInCode } from "../../../config/problems/wording";
import { table } from "../../base/terminal/table";
import {
  type KeyEdit,
  ownersGroup,
  type PreviewedChange,
  type PreviewEvents,
  signs,
  type Subject,
} from "./events";
import { rebootLines } from "./reboots";
import { containersIn } from "../../../platform/apps/deployed/images";

/*
 * A plan in the words of the stack file: applications, nodes and features. A placeholder can stand in the place of any
 * list or map of the inputs, so they are read with the tolerant functions of `json.ts`.
 */

/** Sorted: the order of the engine's steps varies. */
const unique = (all: readonly string[]): readonly string[] => [...new Set(all)].toSorted();

/** What the owner calls a kind of resource, where no edited key explains its change. Any other is a part of the settings. */
const nouns: Readonly<Record<string, string>> = {
  CiliumNetworkPolicy: "network rules",
  ConfigurationApply: "machine config",
  Firewall: "firewall",
  Gateway: "host names",
  HTTPRoute: "host names",
  PersistentVolumeClaim: "volumes",
  Server: "server",
  VmLegacy: "VM",
};

const isWorkload = ({ kind }: PreviewedChange): boolean =>
  ["Deployment", "StatefulSet", "DaemonSet", "CronJob"].includes(kind);

const isStopped = (workload: Json): boolean =>
  textAt(workload, "metadata", "annotations", stoppedAnnotation) === "true";

const sizeOf = (claim: Json): number =>
  Number.parseFloat(textAt(claim, "spec", "resources", "requests", "storage")) || 0;

function newAppText(name: string, own: readonly PreviewedChange[], all: PreviewEvents): string {
  const workload = own.find(
    (change) => isWorkload(change) && textAt(change.after, "metadata", "name") === name,
  );
  const image = textAt(
    containersIn(workload?.after).find((container) => container["name"] === name),
    "image",
  );
  const hostnames = own.flatMap(({ after }) => toStrings(valueAt(after, "spec", "hostnames")));
  // The claim of the shared directories names its volume.
  const claims = own.filter(
    ({ kind, after }) => kind === "PersistentVolumeClaim" && !valueAt(after, "spec", "volumeName"),
  );
  const sizeGiB = sum(claims.map(({ after }) => sizeOf(after)));
  const hasDatabase = all.changes.some(
    ({ kind, after }) => kind === "Database" && textAt(after, "metadata", "name") === name,
  );
  return [
    image && imageVersion(image),
    ...hostnames.slice(0, 1).map((hostname) => `https://${hostname}`),
    sizeGiB > 0 && `${sizeGiB} GiB`,
    hasDatabase && "a database",
  ]
    .filter(Boolean)
    .join(", ");
}

function newNodeText(name: string, settings: Settings | undefined): string {
  const node = allNodes(settings ?? {}).find((candidate) => candidate.name === name);
  if (settings === undefined || node === undefined) return "";
  if (isOwnMachine(node))
    return `your machine at ${node.address}, on the disk with ${diskName(node.machine.disk)}`;
  return node.site === "vps"
    ? `a ${node.serverType} in ${locationOf(node, settings.sites)}`
    : `a VM with ${node.cores} cores and ${node.memoryMiB / 1_024} GiB`;
}

function creationText(
  { name, kind }: Subject,
  own: readonly PreviewedChange[],
  all: PreviewEvents,
  settings: Settings | undefined,
): string {
  if (kind === "app") return newAppText(name, own, all);
  return kind === "node" ? newNodeText(name, settings) : "";
}

/** Empty if no value says more than the noun does. */
function valueText({ kind, operation, before, after }: PreviewedChange): string {
  const step = (what: string, ...keys: readonly string[]): string => {
    const [from, to] = [textAt(before, ...keys), textAt(after, ...keys)];
    return from === to ? "" : `${what}${from} → ${to}`;
  };
  if (operation !== "update") return "";
  if (kind === "Release") return step(`${textAt(after, "name")} `, "version");
  if (kind === "Server") return step("", "serverType");
  if (kind !== "PersistentVolumeClaim") return "";
  const name = textAt(after, "metadata", "name");
  return step(`volume ${name} `, "spec", "resources", "requests", "storage");
}

function changeText(
  { name, kind }: Subject,
  own: readonly PreviewedChange[],
  all: PreviewEvents,
  isExplained: boolean,
): string {
  const versions = all.versions
    .filter(({ app }) => kind === "app" && app === name)
    .map(({ container, from, to, isDowngrade }) =>
      [
        container && `container ${container}`,
        `${from} → ${to}${isDowngrade ? ", a downgrade" : ""}`,
      ]
        .filter(Boolean)
        .join(" "),
    );
  const switched = own.find(
    (change) =>
      isWorkload(change) &&
      change.operation === "update" &&
      isStopped(change.before) !== isStopped(change.after),
  );
  const stated = [
    ...(switched ? [isStopped(switched.after) ? "stops" : "starts"] : []),
    ...versions,
    ...unique(own.map(valueText)).filter(Boolean),
  ];
  const statesWorkload = switched !== undefined || versions.length > 0;
  const isStated = (change: PreviewedChange): boolean =>
    valueText(change) !== "" || (isWorkload(change) && statesWorkload);
  const others = own
    .filter((change) => !isStated(change))
    .map((change) => nouns[change.kind] ?? "settings");
  return [...stated, ...(isExplained ? [] : unique(others))].join(", ");
}

const order: readonly Subject["kind"][] = ["app", "node", "part"];

const bySubject = (changes: readonly PreviewedChange[]) =>
  [...Map.groupBy(changes, ({ subject }) => subject)].toSorted(
    ([first], [second]) =>
      order.indexOf(first.kind) - order.indexOf(second.kind) ||
      first.name.localeCompare(second.name),
  );

/** Keys with the same note share it. */
const keyLines = (edits: readonly KeyEdit[]): readonly string[] =>
  [...Map.groupBy(edits, ({ note }) => note)].flatMap(([note, own]) => [
    ...own.map(({ key, text }) => `       ${key && `${key}: `}${text}`),
    ...(note === undefined ? [] : [`         ${note}`]),
  ]);

const isOwners = ({ group }: PreviewedChange): boolean => group === ownersGroup;

export const resourceLines = (changes: readonly PreviewedChange[]): readonly string[] =>
  changes
    .map(({ operation, type, name }) => `  ${signs[operation].padEnd(2)} ${type}  ${name}`)
    .toSorted();

/** One line for each application, node, section or feature that changes, and below it its edited keys. Then the owner's resources. */
export function editLines(all: PreviewEvents, settings?: Settings): readonly string[] {
  const edits = typeof all.edits === "object" ? all.edits : [];
  const edited = Map.groupBy(edits, ({ kind, name }) => `${kind} ${name}`);
  const rows = bySubject(all.changes.filter((change) => !isOwners(change))).map(
    ([subject, own]) => {
      const { name, kind, operation } = subject;
      const keys: readonly KeyEdit[] = edited.get(`${kind} ${name}`) ?? [];
      edited.delete(`${kind} ${name}`);
      if (operation === "delete") return { cells: ["-", name, "is removed"], keys: [] };
      if (operation === "create") {
        const text = creationText(subject, own, all, settings);
        return { cells: ["+", name, text], keys: keys.filter(({ isNew }) => !isNew) };
      }
      // Without an edited key, the cause is a file, the owner's code or a new release.
      const isExplained = (kind === "part" ? edits : keys).length > 0;
      return { cells: ["~", name, changeText(subject, own, all, isExplained)], keys };
    },
  );
  for (const keys of edited.values()) rows.push({ cells: ["~", keys[0]?.name ?? "", ""], keys });
  const followers = Object.entries({ "network rules": "network rules", resources: "" }).map(
    ([noun, text]) => ({
      noun,
      own: rows.filter(
        ({ cells, keys }) => cells[0] === "~" && cells[2] === text && keys.length === 0,
      ),
    }),
  );
  const others = rows.filter((row) => !followers.some(({ own }) => own.includes(row)));
  const lines = table(others.map(({ cells }) => cells)).split("\n");
  return [
    ...others.flatMap(({ keys }, index) => [lines[index] ?? "", ...keyLines(keys)]),
    ...followers
      .filter(({ own }) => own.length > 0)
      .map(({ noun, own }) => `  ~  the ${noun} of ${own.map(({ cells }) => cells[1]).join(", ")}`),
    ...resourceLines(all.changes.filter(isOwners)),
    ...(all.edits === "unknown"
      ? [
          isInCode()
            ? "  The edited settings are not listed: the history of a stack does not have those of a program."
            : "  The edited keys are unknown: 'pulumi stack history' fails, or has no complete deployment.",
        ]
      : []),
  ];
}

/** What an object permits to the pods of an application. */
function permitsOf(inputs: Json): readonly string[] {
  const level = textAt(inputs, "metadata", "labels", "pod-security.kubernetes.io/enforce");
  const spec = valueAt(inputs, "spec", "jobTemplate", "spec") ?? valueAt(inputs, "spec");
  const pod = valueAt(spec, "template", "spec");
  return [
    ...(["baseline", "privileged"].includes(level) ? ["may run as root"] : []),
    ...(level === "privileged" ? ["may run privileged"] : []),
    ...objectsAt(pod, "volumes")
      .flatMap((volume) => textAt(volume, "hostPath", "path") || [])
      .map((path) => `uses ${path} of its node`),
    ...containersIn(inputs)
      .flatMap((container) =>
        toStrings(valueAt(container, "securityContext", "capabilities", "add")),
      )
      .map((name) => `has ${name}`),
    ...objectsAt(spec, "egress").flatMap((rule) => {
      const ports = objectsAt(rule, "toPorts").flatMap((portRule) => objectsAt(portRule, "ports"));
      const suffixes = ports.length > 0 ? ports.map((port) => `:${textAt(port, "port")}`) : [""];
      return [
        ...toStrings(rule["toCIDR"]),
        ...objectsAt(rule, "toCIDRSet").map((range) =>
          textAt(range, "cidr").replace("0.0.0.0/0", "the internet"),
        ),
        ...objectsAt(rule, "toFQDNs").map((selector) => textAt(selector, "matchName")),
      ].flatMap((host) => suffixes.map((port) => `reaches ${host}${port}`));
    }),
  ];
}

/** By the resources, so also for the owner's code and for the defaults of a ready-made application. */
export const accessLines = ({ changes }: PreviewEvents): readonly string[] =>
  bySubject(changes).flatMap(([{ kind, name, operation }, own]) => {
    const had = own.flatMap(({ before }) => permitsOf(before));
    if (operation === "create") had.push("reaches the internet");
    const added = own
      .flatMap(({ after }) => permitsOf(after))
      .filter((permit) => !had.includes(permit));
    return kind === "app" && added.length > 0 ? `${name}: ${unique(added).join(", ")}` : [];
  });

/** The ports that an object opens to everybody, such as `22/tcp`. */
function publicPorts(kind: string, inputs: Json): readonly string[] {
  if (kind === "Firewall") {
    return objectsAt(inputs, "rules")
      .filter(
        (rule) =>
          rule["direction"] === "in" &&
          toStrings(rule["sourceIps"]).includes("0.0.0.0/0") &&
          "port" in rule,
      )
      .map((rule) => `${textAt(rule, "port")}/${textAt(rule, "protocol")}`);
  }
  const isPublic = kind === "Service" && textAt(inputs, "metadata", "name").endsWith("-public");
  return objectsAt(isPublic ? inputs : null, "spec", "ports").map((port) =>
    textAt(port, "name").replace(/(\w+)-(\d+)/, "$2/$1"),
  );
}

/** The host names and ports that nobody on the internet has reached before. */
export function publicLines({
  changes,
  newHostnames,
  routedHostnames,
}: PreviewEvents): readonly string[] {
  const opened = changes.flatMap(({ kind, before, after, subject }) =>
    publicPorts(kind, after)
      .filter((port) => !publicPorts(kind, before).includes(port))
      .map((port) => ({ port, app: subject.kind === "app" ? subject.name : "" })),
  );
  const ports = opened.filter(
    ({ port, app }) => app || !opened.some((opening) => opening.app && opening.port === port),
  );
  const names = unique(routedHostnames.filter((name) => newHostnames.includes(name)));
  return [
    ...(names.length > 0 ? [names.map((name) => `https://${name}`).join(", ")] : []),
    ...[...Map.groupBy(ports, ({ app }) => app)].map(
      ([app, own]) =>
        `${app || "the firewall of the VPS"}: port ${unique(own.map(({ port }) => port)).join(", ")}`,
    ),
  ];
}

/** The addresses of the applications whose ports in the LAN, or whose node, change. */
export function lanLines({ changes }: PreviewEvents, settings?: Settings): readonly string[] {
  const nodeIn = (workload: Json): string =>
    textAt(workload, "spec", "template", "spec", "nodeSelector", "kubernetes.io/hostname");
  const lines = bySubject(changes).flatMap(([{ kind, name }, own]) => {
    const service = own.find(({ after }) => textAt(after, "metadata", "name") === `${name}-home`);
    const moves = own.some(({ before, after }) => nodeIn(before) !== nodeIn(after));
    if (kind !== "app" || (service === undefined && !moves)) return [];
    const app = settings && appsIn(settings).find((candidate) => candidate.name === name);
    // The stack file lacks an application in TypeScript.
    const addresses = app
      ? lanAddressesOf(app, lanNodesOf(settings, app))
      : objectsAt(service?.after, "spec", "ports").map(
          (port) => `port ${numberAt(port, "port")} of its node, without TLS of the cluster`,
        );
    return addresses.map((address) => [name, address, isPlainHttp(address) ? "unencrypted" : ""]);
  });
  if (lines.length === 0) return [];
  const risk =
    "Others in your LAN may read what you send there. For HTTPS: docs/applications/host-names.md#lan-applications";
  const rows = table(lines)
    .split("\n")
    .map((row) => row.trim());
  return [...rows, ...(lines.some((line) => line[2]) ? [risk] : [])];
}

export function restartLines({ changes }: PreviewEvents): readonly string[] {
  const updates = changes.filter(
    ({ operation }) => operation === "update" || operation === "replace",
  );
  const restarts = (change: PreviewedChange): boolean => {
    const { kind, operation, properties, before, after } = change;
    const hasPods = isWorkload(change) && kind !== "CronJob";
    const keepsRunning = !isStopped(before) && !isStopped(after);
    const changesPods =
      operation === "replace" || properties.some((path) => path.startsWith("spec.template"));
    return hasPods && keepsRunning && changesPods;
  };
  const mayRestart = ({ type }: PreviewedChange): boolean =>
    type === resourceType.release || type.endsWith("postgresql.cnpg.io/v1:Cluster");
  const namesOf = (some: readonly PreviewedChange[]) => bySubject(some).map(([{ name }]) => name);
  const certain = namesOf(updates.filter(restarts));
  const possible = namesOf(updates.filter(mayRestart)).filter((name) => !certain.includes(name));
  return [
    ...rebootLines(updates),
    certain.join(", "),
    possible.length > 0 ? `perhaps ${possible.join(", ")}` : "",
  ].filter(Boolean);
}

/** Each resource that is replaced or deleted. */
export function riskLines({ changes }: PreviewEvents): readonly string[] {
  const fateOf = ({ operation, isRetained }: PreviewedChange): string =>
    isRetained ? "stays in the cluster" : `${operation}d`;
  const lost = changes.filter(({ operation }) => operation === "replace" || operation === "delete");
  return bySubject(lost).flatMap(([subject, own]) =>
    [...Map.groupBy(own, fateOf)].map(([fate, some]) => {
      const names = some.map(({ kind, name, before }) => {
        const written = textAt(before, "metadata", "name") || name;
        return written === subject.name ? kind : `${kind} ${written}`;
      });
      const isShared = some.some(
        ({ before }) => textAt(before, "spec", "storageClassName") === sharedStorageClass,
      );
      const kept = isShared ? ". The files in the share and their earlier backups stay" : "";
      return `${subject.name}, ${fate}: ${names.toSorted().join(", ")}${kept}`;
    }),
  );
}
