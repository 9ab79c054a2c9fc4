import type { PlannedFeature } from "../../../config/features/plan";
import {
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  templateText,
  textAt,
} from "../../../config/json";
import { gatewayName } from "../../../config/planning/gatewayListeners";
import { resourceType } from "../../../config/resourceTypes";
import type { Settings } from "../../../config/schema";
import { toStrings } from "../../../config/values";
import { splitOffer } from "../../../policies/engine/stackFileLine";
import { backupLines } from "./backups";
import { fixesIn, offeredSection } from "./fixes";
import { entryLines, homeLines, managedLines, recordLines } from "./records";
import {
  downgradeWarnings,
  type VersionChange,
  versionChanges,
  versionLines,
} from "./versionChanges";
import { table } from "../../base/terminal/table";
import { costPolicy } from "../../stack/state/engineOutput";

/** Titles of components, by the last part of their type. */
const titles: Readonly<Record<string, string>> = {
  PersistentAuth: "Keys and passwords",
  HybridCluster: "Cluster",
  ClusterNetwork: "Network",
  ClusterStorage: "Storage",
  CertManager: "Certificates",
  GaleraDns: "DNS",
  ProviderDns: "DNS",
  HomeAccess: "Home access",
  Vault: "Vault",
  Server: "Backup server",
  EtcdSnapshots: "etcd snapshots",
  GpuInference: "Language models",
  VaultLogin: "Vault",
};

const signs = { create: "+", update: "~", replace: "+-", delete: "-" } as const;
type Operation = keyof typeof signs;

interface Change {
  readonly group: string;
  readonly operation: Operation;
  readonly name: string;
  readonly kind: string;
  /** Paths of the changed properties. */
  readonly properties: readonly string[];
  /** A deletion that only removes it from the state. */
  readonly isRetained: boolean;
}

interface Finding {
  readonly policy: string;
  readonly isMandatory: boolean;
  readonly message: string;
}

/** What the engine reported of one preview. */
interface Preview {
  readonly changes: readonly Change[];
  readonly unchangedCount: number;
  readonly versions: readonly VersionChange[];
  readonly findings: readonly Finding[];
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  readonly outputs: Json;
  /** Whether the stack has the DNS database after the run. */
  readonly hasGalera: boolean;
  /** Of the applications with `access: home` after the run. */
  readonly homeHostnames: readonly string[];
  /** Of the routes of the shared Gateway after the run. */
  readonly routedHostnames: readonly string[];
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
  return featureTitles.get(component) ?? titles[kind] ?? (kind || "Other resources");
}

/** @param log event log of the engine: one JSON object a line */
function readPreview(log: string): Preview {
  const events = log
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Json);
  const steps = events
    .map((event) => objectAt(event, "resourcePreEvent", "metadata"))
    .filter((step) => textAt(step, "op") !== "");
  const siteOf = new Map(
    steps
      .filter((step) => textAt(step, "type") === "hybrid:cluster:TalosNode")
      .map((step) => {
        const site = textAt(step, "new", "inputs", "site") || textAt(step, "old", "inputs", "site");
        return [lastPart(textAt(step, "urn"), ":"), site] as const;
      }),
  );
  // From the step, because a feature that is switched off has no plan.
  const featureTitles = new Map(
    steps
      .filter((step) => textAt(step, "type").startsWith("hybrid:feature:"))
      .map((step) => {
        const title =
          textAt(step, "new", "inputs", "title") || textAt(step, "old", "inputs", "title");
        return [textAt(step, "type"), title] as const;
      })
      .filter(([, title]) => title !== ""),
  );
  const changes = steps.flatMap((step): readonly Change[] => {
    const [urn, type, operation] = ["urn", "type", "op"].map((key) => textAt(step, key));
    if (urn === undefined || type === undefined || !Object.hasOwn(signs, operation ?? ""))
      return [];
    // Components have no provider and change only in their inputs.
    if (type.startsWith("hybrid:") || type === "pulumi:pulumi:Stack") return [];
    return [
      {
        group: groupOf(urn, siteOf, featureTitles),
        operation: operation as Operation,
        name: lastPart(urn, ":"),
        kind: lastPart(type, ":"),
        properties: Object.keys(objectAt(step, "detailedDiff")),
        isRetained: operation === "delete" && objectAt(step, "old")["retainOnDelete"] === true,
      },
    ];
  });
  const outputs = events
    .map((event) => objectAt(event, "resOutputsEvent", "metadata"))
    .filter((step) => textAt(step, "type") === "pulumi:pulumi:Stack")
    .map((step) => objectAt(step, "new", "outputs"))
    .at(-1);
  const diagnostics = (severity: string): readonly string[] => [
    ...new Set(
      events
        .map((event) => objectAt(event, "diagnosticEvent"))
        .filter((event) => textAt(event, "severity") === severity)
        .map((event) => textAt(event, "message").trim()),
    ),
  ];
  return {
    changes,
    unchangedCount: steps.filter((step) => textAt(step, "op") === "same").length,
    versions: versionChanges(
      steps.map((step) => ({
        urn: textAt(step, "urn"),
        before: { inputs: objectAt(step, "old", "inputs") },
        after: { inputs: objectAt(step, "new", "inputs") },
      })),
    ),
    findings: events
      .map((event) => objectAt(event, "policyEvent"))
      .filter((event) => textAt(event, "policyName") !== "")
      .map((event) => ({
        policy: textAt(event, "policyName"),
        isMandatory: textAt(event, "enforcementLevel") === "mandatory",
        message: textAt(event, "message").trim(),
      })),
    errors: diagnostics("error").filter((message) => message !== "preview failed"),
    // The output `custom` is undefined if an asynchronous function returns nothing.
    warnings: diagnostics("warning").filter((message) => !message.startsWith("Undefined value (")),
    outputs: outputs ?? {},
    hasGalera: steps.some(
      (step) =>
        /^hybrid:.*:GaleraDns$/.test(textAt(step, "type")) && textAt(step, "op") !== "delete",
    ),
    homeHostnames: steps
      .filter((step) => textAt(step, "type") === resourceType.app)
      .map((step) => objectAt(step, "new", "inputs"))
      .flatMap((app) => (textAt(app, "access") === "home" ? toStrings(app["hostnames"]) : [])),
    routedHostnames: steps
      .filter((step) => /:(HTTP|GRPC)Route$/.test(textAt(step, "type")))
      .map((step) => objectAt(step, "new", "inputs", "spec"))
      .filter((spec) => objectsAt(spec, "parentRefs").some(({ name }) => name === gatewayName))
      .flatMap((spec) => toStrings(spec["hostnames"]))
      // The engine's marks of unknown and secret values have no dot.
      .filter((name) => name.includes(".")),
  };
}

const maxProperties = 3;

function changeLine({ operation, name, kind, properties, isRetained }: Change): readonly string[] {
  if (isRetained) return [signs[operation], name, kind, "stays; only leaves the state"];
  const shown = properties.slice(0, maxProperties).join(", ");
  const more =
    properties.length > maxProperties ? ` and ${properties.length - maxProperties} more` : "";
  return [signs[operation], name, kind, `${shown}${more}`];
}

/** Each changed resource, and the number of new ones where there are many. */
function groupLines(group: string, changes: readonly Change[]): readonly string[] {
  const created = changes.filter(({ operation }) => operation === "create");
  const isLong = created.length > maxProperties;
  const listed = changes.filter((change) => !isLong || change.operation !== "create");
  return [
    `  ${group}${isLong ? `: ${created.length} new resources` : ""}`,
    ...(listed.length > 0 ? [table(listed.map(changeLine)).replaceAll(/^/gm, "  ")] : []),
  ];
}

const indented = (text: string): string => text.replaceAll(/^/gm, "  ");

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : ["", title, ...lines];

/** Where each host name will point. */
function hostnameSections(
  settings: Settings,
  { outputs, routedHostnames, homeHostnames }: Preview,
): readonly string[] {
  const records = [
    ...section(
      "DNS records that the cluster manages",
      managedLines(settings, outputs, routedHostnames).map(indented),
    ),
    ...section(
      "DNS records to create",
      recordLines(settings, outputs, routedHostnames).map(indented),
    ),
  ];
  return [
    ...records,
    ...(records.length === 0 ? [] : entryLines(settings, outputs).map(indented)),
    ...section("Names to create in your router", homeLines(settings, homeHostnames).map(indented)),
  ];
}

/** Findings below the name of their policy. The engine starts each message with the policy's description. */
const findingLines = (findings: readonly Finding[]): readonly string[] =>
  [...new Set(findings.map(({ policy }) => policy))].flatMap((name) =>
    findings
      .filter(({ policy }) => policy === name)
      .flatMap(({ message }, index) => {
        const [description = "", ...lines] = splitOffer(message).text.split("\n");
        return [...(index === 0 ? [`${name}: ${description}`] : []), ...lines.map(indented)];
      })
      .map(indented),
  );

/** Rewords a value of the stack output `survival`, which must itself stay unchanged. */
const explainImpact = (impact: string, members: readonly string[]): string =>
  impact
    .replace(/services of three members (keep|LOSE)/, (_, verb: string) => {
      const singular = verb === "keep" ? "keeps" : "LOSES";
      return `${members.join(" and ")} ${members.length > 1 ? verb : singular}`;
    })
    .replaceAll("pods managed", "pods run")
    .replaceAll("pods unmanaged", "pods run, but cannot be changed");

/**
 * The result of a preview: changes by site and component, cost, failure impact, findings of the policy pack, and
 * at the end what to fix.
 *
 * @param log event log of the engine
 * @param policySection the section `hybrid:policy` of the stack file
 * @param features the enabled ones, whose plans can add lines
 * @param settings for the DNS records and the backups
 */
export function previewReport(
  stack: string,
  log: string,
  policySection: JsonObject = {},
  features: readonly PlannedFeature[] = [],
  settings?: Settings,
): string {
  const preview = readPreview(log);
  const { changes, unchangedCount, findings, errors, warnings, outputs, hasGalera } = preview;
  if (changes.length + unchangedCount + findings.length + errors.length === 0) return "";
  const groups = [...new Set(changes.map(({ group }) => group))].sort();
  const counts = Object.keys(signs).flatMap((operation) => {
    const count = changes.filter((change) => change.operation === operation).length;
    return count === 0 ? [] : [`${count} to ${operation}`];
  });
  const cost = findings
    .find(({ policy }) => policy === costPolicy)
    ?.message.split("\n")
    .slice(1);
  const hasRaft =
    textAt(outputs, "fixedSettings", "vault.storage.backend") !== "postgresql" &&
    !settings?.vault.external;
  const members = [...(hasGalera ? ["Galera"] : []), ...(hasRaft ? ["Vault"] : [])];
  const impact = new Map<string, string[]>();
  for (const [what, effect] of Object.entries(objectAt(outputs, "survival"))) {
    impact.set(templateText(effect), [...(impact.get(templateText(effect)) ?? []), what]);
  }
  const others = findings.filter(({ policy }) => policy !== costPolicy);
  const mandatory = others.filter(({ isMandatory }) => isMandatory);
  const advisory = others.filter(({ isMandatory }) => !isMandatory);
  const fixes = fixesIn([...errors, ...mandatory.map(({ message }) => message)]);
  const offered = offeredSection(
    mandatory.map(({ message }) => message),
    policySection,
  );
  const isRejected = errors.length + mandatory.length > 0;
  const isCompared = !isRejected || counts.length + unchangedCount > 0;
  const headline = [
    ...(isCompared ? [`${counts.join(", ") || "no changes"}, ${unchangedCount} unchanged`] : []),
    ...(isRejected ? ["REJECTED, see below"] : []),
  ];
  return [
    `${stack}: ${headline.join("; ")}`,
    ...groups.flatMap((group) =>
      groupLines(
        group,
        changes.filter((change) => change.group === group),
      ),
    ),
    ...features.flatMap(({ title, plan }) => section(title, plan.summary?.map(indented) ?? [])),
    ...(settings ? hostnameSections(settings, preview) : []),
    ...section("Backups", settings ? backupLines(settings).map(indented) : []),
    ...section("Cost", cost?.map(indented) ?? []),
    ...section(
      "Failure impact",
      [...impact].flatMap(([effect, causes]) => [
        `  if ${causes.join(" or ")} fails:`,
        `    ${explainImpact(effect, members)}`,
      ]),
    ),
    ...section("Advice", findingLines(advisory)),
    ...section("Versions", versionLines(preview.versions).map(indented)),
    ...section("Warnings", [...warnings, ...downgradeWarnings(preview.versions)].map(indented)),
    ...section("Errors", errors.map(indented)),
    ...section("Rejected by the policy pack", findingLines(mandatory)),
    ...section("Fixes", fixes.map(indented)),
    ...section(
      `To allow it instead, ${Object.keys(policySection).length === 0 ? "add this section to" : "replace this section of"} Pulumi.${stack}.yaml`,
      offered === "" ? [] : [indented(offered)],
    ),
  ].join("\n");
}
