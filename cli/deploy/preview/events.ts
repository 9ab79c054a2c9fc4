import { type ClusterVersions, deployedVersions } from "../../../config/deployed/state/versions";
import {
  type Json,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
  type JsonObject,
} from "../../../base/json";
import { gatewayName } from "../../../config/model/network/gatewayListeners";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { PatchEffect, RunFact } from "../../../config/run/runFacts";
import { nameOfUrn, typeOfUrn } from "../../../base/pulumi/urn";
import { toStrings } from "../../../base/values";
import { dueChanges } from "../../../migrations/steps";
import { ownPack } from "../../stack/state/engineOutput";
import { type VersionChange, versionChanges } from "./versionChanges";

/** Titles of components, by the last part of their type. */
const titles: Readonly<Record<string, string>> = {
  PersistentAuth: "Keys and passwords",
  HybridCluster: "Cluster",
  ClusterNetwork: "Network",
  ClusterStorage: "Storage",
  HetznerAllowances: "Storage",
  CertManager: "Certificates",
  GaleraDns: "DNS",
  ProviderDns: "DNS",
  HomeAccess: "Home access",
  Vault: "Vault",
  Server: "Backup server",
  Exports: "Backups of shares",
  EtcdSnapshots: "etcd snapshots",
  GpuInference: "Language models",
  VaultLogin: "Vault",
};

/** The groups outside of our components. A provider is no object of the cluster or of a vendor. */
export const providersGroup = "Pulumi providers";
export const ownersGroup = "Resources outside of hybrid's components";

export const signs = { create: "+", update: "~", replace: "+-", delete: "-" } as const;
type Operation = keyof typeof signs;

/** What the owner has written: an application, a node, or a feature or another part of the platform. */
export interface Subject {
  readonly name: string;
  readonly kind: "app" | "node" | "part";
  readonly operation: "create" | "update" | "delete";
}

export interface PreviewedChange {
  readonly group: string;
  /** The same object for all its changes. */
  readonly subject: Subject;
  readonly type: string;
  /** Its inputs. Any value can be the engine's placeholder for an unknown or secret one, so they have no type. */
  readonly before: Json;
  readonly after: Json;
  readonly operation: Operation;
  readonly name: string;
  readonly kind: string;
  /** Paths of the changed properties. */
  readonly properties: readonly string[];
  /** A deletion that only removes it from the state. */
  readonly isRetained: boolean;
  /** Of a machine config, whose inputs the preview may hide. */
  readonly patchEdit?: PatchEffect | undefined;
}

/** A changed key of an application, a node, or another section of the stack file. */
export interface KeyEdit extends Pick<Subject, "kind" | "name"> {
  /** Empty for a whole section. */
  readonly key: string;
  readonly text: string;
  readonly isNew: boolean;
  readonly note: string | undefined;
}

export interface PolicyFinding {
  readonly policy: string;
  readonly isMandatory: boolean;
  /** Its first line is the description of the policy. */
  readonly message: string;
  /** Only for another pack than ours, whose message need not name the resource, and has no known form. */
  readonly foreign?: { readonly pack: string; readonly resource: string };
}

/** What the engine reported of one preview. */
export interface PreviewEvents {
  readonly changes: readonly PreviewedChange[];
  /** Absent until `withEditedKeys` has looked. */
  readonly edits?: readonly KeyEdit[] | "unknown";
  readonly unchangedCount: number;
  /** Those that the program plans. The stack file need not name them. */
  readonly clusterVersions?: ClusterVersions | undefined;
  readonly versions: readonly VersionChange[];
  readonly findings: readonly PolicyFinding[];
  readonly errors: readonly string[];
  /** One of the errors is the refusal of a guard of the program. */
  readonly isRefusedByGuard?: boolean;
  readonly warnings: readonly string[];
  /** The values of the program that `helmValues` and `talosPatches` newly replace or remove. */
  readonly overrides?: readonly string[];
  readonly outputs: Json;
  /** Those of the last deployment. */
  readonly formerOutputs: Json;
  /** Whether the stack has the DNS database after the run. */
  readonly hasGalera: boolean;
  /** Of the applications with `access: home` after the run. */
  readonly homeHostnames: readonly string[];
  /** Of the routes of the shared Gateway after the run. */
  readonly routedHostnames: readonly string[];
  /** Of the two lists above and of the Gateway's listeners, those that the state lacks. On a Gateway that moves to a VPS, all are new. */
  readonly newHostnames: readonly string[];
}

const lastPart = (text: string, separator: string): string =>
  text.slice(text.lastIndexOf(separator) + 1);

/** The innermost component that a resource belongs to, itself included. */
function groupOf(
  urn: string,
  siteOf: ReadonlyMap<string, string>,
  featureTitles: ReadonlyMap<string, string>,
): string {
  const [, , types = "", name = ""] = urn.split("::");
  const component = types.split("$").findLast((type) => type.startsWith("hybrid:")) ?? "";
  const kind = lastPart(component, ":");
  if (kind === "TalosNode") {
    const [, site = "other"] = [...siteOf].sort().findLast(([node]) => name.startsWith(node)) ?? [];
    return `Nodes, ${site}`;
  }
  if (kind === "App") return "Applications";
  if (kind !== "") return featureTitles.get(component) ?? titles[kind] ?? kind;
  return typeOfUrn(urn).startsWith("pulumi:providers:") || types === resourceType.stack
    ? providersGroup
    : ownersGroup;
}

const ownerKinds = new Map<string, Subject["kind"]>([
  [resourceType.app, "app"],
  [resourceType.talosNode, "node"],
]);

const stateOf = (step: Json): Json => valueAt(step, "new") ?? valueAt(step, "old") ?? null;

/** The new value of an input, or else the old one. */
const inputOf = (step: Json, key: string): string =>
  textAt(step, "new", "inputs", key) || textAt(step, "old", "inputs", key);

/** The subject of each step. One that keeps any resource is updated. */
function subjectsOf(
  steps: readonly Json[],
  group: (urn: string) => string,
): ReadonlyMap<Json, Subject> {
  const byUrn = new Map(steps.map((step) => [textAt(step, "urn"), step]));
  const ownerOf = (step: Json | undefined): Json | undefined =>
    step === undefined || ownerKinds.has(textAt(step, "type"))
      ? step
      : ownerOf(byUrn.get(textAt(stateOf(step), "parent") || "none"));
  const apps = steps.filter((step) => textAt(step, "type") === resourceType.app);
  const appsByName = new Map(apps.map((step) => [inputOf(step, "app"), step]));
  // The allowance of an application is no child of it.
  const appWithAllowance = (step: Json): Json | undefined => {
    if (!textAt(step, "urn").includes(`${resourceType.hetznerAllowances}$`)) return undefined;
    const metadata = objectAt(stateOf(step), "inputs", "metadata");
    return appsByName.get(textAt(metadata, "namespace") || textAt(metadata, "name"));
  };
  const groups = Map.groupBy(
    steps,
    (step) => ownerOf(step) ?? appWithAllowance(step) ?? group(textAt(step, "urn")),
  );
  return new Map(
    [...groups].flatMap(([owner, own]) => {
      const operation =
        (["create", "delete"] as const).find((candidate) =>
          own.every((step) => textAt(step, "op") === candidate),
        ) ?? "update";
      const subject: Subject =
        typeof owner === "string"
          ? { name: owner, kind: "part", operation }
          : {
              name: textAt(stateOf(owner), "inputs", "app") || lastPart(textAt(owner, "urn"), ":"),
              kind: ownerKinds.get(textAt(owner, "type")) ?? "part",
              operation,
            };
      return own.map((step) => [step, subject] as const);
    }),
  );
}

/** Of the applications with `access: home`, of the routes of the shared Gateway, and of its listeners. */
function hostnamesAt(steps: readonly Json[], side: "old" | "new") {
  const inputsOf = (type: RegExp): readonly Json[] =>
    steps
      .filter((step) => type.test(textAt(step, "type")))
      .map((step) => objectAt(step, side, "inputs"));
  const home = inputsOf(/^hybrid:app:App$/).flatMap((app) =>
    textAt(app, "access") === "home" ? toStrings(valueAt(app, "hostnames")) : [],
  );
  const routed = inputsOf(/:(HTTP|GRPC)Route$/)
    .filter((route) =>
      objectsAt(route, "spec", "parentRefs").some(({ name }) => name === gatewayName),
    )
    .flatMap((route) => toStrings(valueAt(route, "spec", "hostnames")))
    // The engine's marks of unknown and secret values have no dot.
    .filter((name) => name.includes("."));
  const listened = inputsOf(/:Gateway$/)
    .flatMap((gateway) => objectsAt(gateway, "spec", "listeners"))
    .map((listener) => textAt(listener, "hostname"));
  return { home, routed, listened };
}

function findingOf(event: Json): PolicyFinding {
  const finding = {
    policy: textAt(event, "policyName"),
    isMandatory: textAt(event, "enforcementLevel") === "mandatory",
    message: textAt(event, "message").trim(),
  };
  const [pack, urn] = [textAt(event, "policyPackName"), textAt(event, "resourceUrn")];
  if (pack === ownPack) return finding;
  // The engine puts the stack in the place of a missing or unknown resource.
  const isOfStack = urn === "" || typeOfUrn(urn) === resourceType.stack;
  const resource = isOfStack ? "the stack" : `${typeOfUrn(urn)} ${nameOfUrn(urn)}`;
  return { ...finding, foreign: { pack, resource } };
}

const { compare } = new Intl.Collator("en", { numeric: true });

/** The order of the engine's events depends on timing, and that of a report must not. */
const sortedBy = <Item>(items: readonly Item[], textOf: (item: Item) => string): readonly Item[] =>
  items.toSorted((first, second) => compare(textOf(first), textOf(second)));

/** Of the standard error of a program. */
const shownLines = 20;

/**
 * @param log event log of the engine: one JSON object a line
 * @param facts those of the same run
 */
export function readEvents(log: string, facts: readonly RunFact[] = []): PreviewEvents {
  const events = log
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Json);
  const eventsAt = (...path: readonly string[]) => events.map((event) => objectAt(event, ...path));
  const steps = sortedBy(
    eventsAt("resourcePreEvent", "metadata").filter((step) => textAt(step, "op") !== ""),
    (step) => textAt(step, "urn"),
  );
  const siteOf = new Map(
    steps
      .filter((step) => textAt(step, "type") === resourceType.talosNode)
      .map((step) => [lastPart(textAt(step, "urn"), ":"), inputOf(step, "site")]),
  );
  // From the step, because a feature that is switched off has no plan.
  const featureTitles = new Map(
    steps
      .filter((step) => textAt(step, "type").startsWith("hybrid:feature:"))
      .map((step) => [textAt(step, "type"), inputOf(step, "title")] as const)
      .filter(([, title]) => title !== ""),
  );
  const subjects = subjectsOf(steps, (urn) => groupOf(urn, siteOf, featureTitles));
  const [deployed, after] = [hostnamesAt(steps, "old"), hostnamesAt(steps, "new")];
  const movesEntry = facts.some((fact) => fact.movesEntry);
  const before: typeof deployed = movesEntry ? { ...deployed, routed: [], listened: [] } : deployed;
  // No deployment starts before the due migration steps have run.
  const stored = steps.map((step) => ({
    urn: textAt(step, "urn"),
    retainOnDelete: valueAt(step, "old", "retainOnDelete") === true,
  }));
  const migrated = dueChanges(stored);
  const changes = steps.flatMap((step): readonly PreviewedChange[] => {
    const [urn = "", type = "", operation = ""] = ["urn", "type", "op"].map((key) =>
      textAt(step, key),
    );
    const subject = subjects.get(step);
    if (!subject || !Object.hasOwn(signs, operation)) return [];
    // Components have no provider and change only in their inputs.
    if (type.startsWith("hybrid:") || type === resourceType.stack) return [];
    return [
      {
        group: groupOf(urn, siteOf, featureTitles),
        subject,
        type,
        before: objectAt(step, "old", "inputs"),
        after: objectAt(step, "new", "inputs"),
        operation: operation as Operation,
        name: lastPart(urn, ":"),
        kind: lastPart(type, ":"),
        properties: Object.keys(objectAt(step, "detailedDiff")),
        ...(type === resourceType.configurationApply && {
          patchEdit: facts.find(({ patchEdit }) => patchEdit?.node === nameOfUrn(urn))?.patchEdit,
        }),
        isRetained:
          operation === "delete" &&
          { ...objectAt(step, "old"), ...migrated.get(urn) }.retainOnDelete === true,
      },
    ];
  });
  const outputsOf = (side: "old" | "new"): JsonObject => {
    const ofType = (type: string): JsonObject =>
      objectAt(
        eventsAt("resOutputsEvent", "metadata").findLast((step) => textAt(step, "type") === type),
        side,
        "outputs",
      );
    return { ...ofType(resourceType.stack), ...ofType(resourceType.clusterOutputs) };
  };
  const diagnostics = (severity: string): readonly string[] => [
    ...new Set(
      eventsAt("diagnosticEvent")
        .filter((event) => textAt(event, "severity") === severity)
        .map((event) => textAt(event, "message").trim())
        .toSorted(compare),
    ),
  ];
  // A program that ends its own process has left the reason only on standard error.
  const printed = eventsAt("diagnosticEvent")
    .filter((event) => textAt(event, "severity") === "info#err")
    .map((event) => textAt(event, "message").trimEnd());
  const errors = diagnostics("error")
    .filter((message) => message !== "preview failed")
    .map((message) =>
      /^an unhandled error occurred: .*exit code/.test(message)
        ? [message, ...printed.slice(0, shownLines)].join("\n")
        : message,
    );
  return {
    // A program with an error may get no further than its providers, which alone are no plan.
    changes: changes.filter(({ group }) => errors.length === 0 || group !== providersGroup),
    unchangedCount: steps.filter((step) => textAt(step, "op") === "same").length,
    clusterVersions: deployedVersions(steps.map((step) => step["new"])),
    versions: versionChanges(
      steps.map((step) => ({
        urn: textAt(step, "urn"),
        before: { inputs: objectAt(step, "old", "inputs") },
        after: { inputs: objectAt(step, "new", "inputs") },
      })),
    ),
    findings: sortedBy(
      eventsAt("policyEvent")
        .filter((event) => textAt(event, "policyName") !== "")
        .map(findingOf),
      ({ policy, message, foreign }) =>
        [foreign?.pack, policy, message, foreign?.resource].join(" "),
    ),
    errors,
    isRefusedByGuard: facts.some(({ isRefusedByGuard }) => isRefusedByGuard),
    overrides: facts.flatMap(({ override }) => override ?? []).toSorted(),
    // The output `custom` is undefined if an asynchronous function returns nothing.
    warnings: diagnostics("warning").filter((message) => !message.startsWith("Undefined value (")),
    outputs: outputsOf("new"),
    formerOutputs: outputsOf("old"),
    hasGalera: steps.some(
      (step) =>
        /^hybrid:.*:GaleraDns$/.test(textAt(step, "type")) && textAt(step, "op") !== "delete",
    ),
    homeHostnames: after.home,
    routedHostnames: after.routed,
    newHostnames: (["home", "routed", "listened"] as const).flatMap((key) =>
      after[key].filter((name) => !before[key].includes(name)),
    ),
  };
}

/** Whether the policy pack or a guard refuses the stack. Any other error is a failure. */
export const isRejected = ({ findings, isRefusedByGuard = false }: PreviewEvents): boolean =>
  isRefusedByGuard || findings.some(({ isMandatory }) => isMandatory);

/** Whether the events have a reason against a deployment. */
export const isStopped = (events: PreviewEvents): boolean =>
  events.errors.length > 0 || isRejected(events);
