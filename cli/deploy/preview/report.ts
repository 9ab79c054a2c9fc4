import { isDeepStrictEqual } from "node:util";
import { worksWithoutTunnels } from "../../../components/talosNode/machineConfig/lanRules";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { failureImpactSummary } from "../../../config/model/cluster/failureImpact";
import { appsIn } from "../../../platform/apps/model/resolved";
import { hasComponent } from "../../../config/model/cluster/createdComponents";
import type { PlannedFeature } from "../../../config/model/plans/plan";
import { type JsonObject, objectAt, templateText, textAt } from "../../../base/json";
import { hasSite } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import { allowancesKey, policyKey, splitOffer } from "../../../policies/engine/stackFileLine";
import { table } from "../../base/terminal/table";
import { backupLines, firstUploadLines } from "./backups";
import { accessLines, editLines, lanLines, publicLines, restartLines, riskLines } from "./edits";
import { isRejected, isStopped, type PreviewedChange, type PreviewEvents, signs } from "./events";
import { detailsOf, findingLines, isCostReport } from "./findings";
import { offeredSections } from "./offers";
import {
  entryNodeLines,
  homeLines,
  managedLines,
  recordLines,
  staticLines,
  wildcardLines,
} from "./records";
import { waitingLines } from "./reboots";
import { supportLines } from "./support";
import { downgradeWarnings } from "./versionChanges";
import { withoutDecrypted } from "../../../config/problems/decrypted";

const maxProperties = 3;

function changeLine({
  operation,
  name,
  kind,
  properties,
  isRetained,
}: PreviewedChange): readonly string[] {
  if (isRetained) return [signs[operation], name, kind, "stays; only leaves the state"];
  const shown = properties.slice(0, maxProperties).join(", ");
  const more =
    properties.length > maxProperties ? ` and ${properties.length - maxProperties} more` : "";
  return [signs[operation], name, kind, `${shown}${more}`];
}

/** Each changed resource, and the number of new ones where there are many. */
function groupLines(group: string, changes: readonly PreviewedChange[]): readonly string[] {
  const created = changes.filter(({ operation }) => operation === "create");
  const isLong = created.length > maxProperties;
  const listed = changes.filter((change) => !isLong || change.operation !== "create");
  return [
    `${group}${isLong ? `: ${created.length} new resources` : ""}`,
    ...(listed.length > 0 ? [table(listed.map(changeLine))] : []),
  ];
}

const indented = (text: string): string => text.replaceAll(/^/gm, "  ");

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : ["", title, ...lines.map(indented)];

/** Where each new host name will point. A change of the nodes or of the zones can move all. */
function hostnameSections(
  settings: Settings,
  { outputs, routedHostnames, homeHostnames, newHostnames, changes }: PreviewEvents,
  isWhole: boolean,
): readonly string[] {
  const movesAll = changes.some(
    ({ subject, group }) =>
      group === "DNS" || (subject.kind === "node" && subject.operation !== "update"),
  );
  const isShown = (name: string): boolean => isWhole || movesAll || newHostnames.includes(name);
  const records = [
    ...section(
      "DNS records that the cluster manages",
      managedLines(settings, outputs, routedHostnames, isShown),
    ),
    ...section("DNS records to create", recordLines(settings, outputs, routedHostnames, isShown)),
  ];
  return [
    ...records,
    ...(records.length === 0 ? [] : entryNodeLines(settings, outputs).map(indented)),
    ...section(
      "Names that routes take from a wildcard",
      wildcardLines(settings, outputs, routedHostnames, isShown),
    ),
    ...section("Names to create in your router", homeLines(settings, homeHostnames, isShown)),
  ];
}

/** The records of `hybrid:dns.zones` that are new or change. The edited keys lack those of a zone file. */
function staticRecordSection(
  settings: Settings,
  { changes }: PreviewEvents,
  isWhole: boolean,
): readonly string[] {
  const written = new Set(
    changes
      .filter(({ kind }) => kind === "ClusterRRset")
      .map(({ after }) => `${textAt(after, "spec", "name")} ${textAt(after, "spec", "type")}`),
  );
  return section(
    "Static DNS records",
    staticLines(settings, ({ name, type }) => isWhole || written.has(`${name}. ${type}`)),
  );
}

/** All backups if their platform changes, or else those of the applications whose data does. */
function backupSection(
  settings: Settings,
  { changes, warnings }: PreviewEvents,
  isWhole: boolean,
): readonly string[] {
  const ofData = changes.filter(
    ({ kind, name }) =>
      ["PersistentVolumeClaim", "Database"].includes(kind) || /backup|snapshot/.test(name),
  );
  const isAll =
    isWhole ||
    ofData.some(
      ({ subject }) =>
        subject.kind === "part" &&
        subject.operation !== "update" &&
        /^(Backup|etcd)/.test(subject.name),
    );
  const apps = ofData
    .flatMap(({ subject, after }) => [subject.name, textAt(after, "metadata", "name")])
    .filter(Boolean);
  return section("Backups", [
    ...backupLines(settings, isAll ? undefined : apps),
    ...firstUploadLines(settings, { changes, warnings }),
  ]);
}

/** The report ends with all offers in one section. */
const withoutOffer = (text: string, isForeign: boolean): string =>
  isForeign ? text : splitOffer(text).text;

/** Rewords a value of the stack output `survival`, which must itself stay unchanged. */
const explainImpact = (impact: string, members: readonly string[]): string =>
  impact
    .replace(/services of three members (keep|LOSE)/, (_, verb: string) => {
      const singular = verb === "keep" ? "keeps" : "LOSES";
      return `${members.join(" and ")} ${members.length > 1 ? verb : singular}`;
    })
    .replaceAll("pods managed", "pods run")
    .replaceAll("pods unmanaged", "pods run, but cannot be changed");

const addsOrRemovesNode = ({ type, operation }: PreviewedChange): boolean =>
  type === resourceType.configurationApply && (operation === "create" || operation === "delete");

/** The stack output `survival` has only the failures of the cluster's own parts. */
const discoveryImpact = (settings: Settings): readonly string[] =>
  allNodes(settings).length === 1
    ? []
    : [
        "if the discovery service fails (docs/operate/network.md#discovery-service):",
        "  tunnels stay, but a node is CUT OFF if it restarts",
        "  if only some nodes lose the service, they are CUT OFF after 15 to 30 minutes",
        ...(settings.cluster.allowDownPeerBypass
          ? ["  in its LAN, such a node reconnects unencrypted after 5 minutes"]
          : []),
        ...(worksWithoutTunnels(settings) &&
        allNodes(settings).filter(({ site }) => site === "home").length > 1
          ? ["  nodes at home that restart together reconnect unencrypted"]
          : []),
        "  when a long outage of the service or the internet ends, all tunnels can drop for a minute",
      ];

/**
 * The result of a preview: what the owner has changed, its effects, the findings of the policy pack, and at the end
 * what to fix. Of a deployed stack, it leaves out what stays as it is.
 *
 * @param policySection the section `hybrid:policy` of the stack file
 * @param features the enabled ones, whose plans can add lines
 * @param settings for the DNS records and the backups
 * @param isVerbose adds the resources, and all that stays
 */
export function previewReport(
  stack: string,
  preview: PreviewEvents,
  policySection: JsonObject = {},
  features: readonly PlannedFeature[] = [],
  settings?: Settings,
  isVerbose = false,
): string {
  const { changes, unchangedCount, findings, errors, warnings, outputs, hasGalera } = preview;
  if (changes.length + unchangedCount + findings.length + errors.length === 0) return "";
  const { clusterVersions } = preview;
  const isWhole = isVerbose || unchangedCount === 0;
  const groups = Map.groupBy(changes, ({ group }) => group);
  const counts = Object.keys(signs).flatMap((operation) => {
    const count = changes.filter((change) => change.operation === operation).length;
    return count === 0 ? [] : [`${count} to ${operation}`];
  });
  const cost = findings.filter(isCostReport).map(detailsOf);
  const hasRaft =
    textAt(outputs, "fixedSettings", "vault.storage.backend") !== "postgresql" &&
    !settings?.vault.external &&
    hasComponent(settings ?? {}, "Vault");
  const members = [...(hasGalera ? ["Galera"] : []), ...(hasRaft ? ["Vault"] : [])];
  // The stack output has no added workers, so it stays the same if one comes or goes.
  const stated = objectAt(outputs, "survival");
  const survival = settings?.addedWorkers
    ? failureImpactSummary(settings, appsIn(settings))
    : stated;
  const isSame =
    !isWhole &&
    isDeepStrictEqual(stated, objectAt(preview.formerOutputs, "survival")) &&
    !changes.some(addsOrRemovesNode);
  const impact = Map.groupBy(isSame ? [] : Object.keys(survival), (what) =>
    templateText(survival[what]),
  );
  const canCost = ({ type, kind }: PreviewedChange): boolean =>
    /^hcloud:(?!.*Firewall)/.test(type) ||
    ["PersistentVolumeClaim", "Cluster", "Release", "StatefulSet", "ResourceQuota"].includes(kind);
  const others = findings.filter((finding) => !isCostReport(finding));
  const mandatory = others.filter(({ isMandatory }) => isMandatory);
  const advisory = others.filter(({ isMandatory }) => !isMandatory);
  const offered = offeredSections(
    mandatory.filter(({ foreign }) => !foreign).map(({ message }) => message),
    { [policyKey]: policySection, [allowancesKey]: settings?.hetznerVolumes ?? {} },
  );
  // An error ends the run before it has compared everything.
  const isCompared =
    counts.length > 0 || (errors.length === 0 && (unchangedCount > 0 || !isRejected(preview)));
  const headline = [
    ...(isCompared && isVerbose
      ? [`${counts.join(", ") || "no changes"}, ${unchangedCount} unchanged`]
      : []),
    ...(isCompared && !isVerbose ? [changes.length > 0 ? "the plan" : "no changes"] : []),
    ...(isStopped(preview) ? [`${isRejected(preview) ? "REJECTED" : "FAILED"}, see below`] : []),
  ];
  return [
    `${stack}: ${headline.join("; ")}`,
    ...editLines(preview, settings),
    ...section(
      "Resources",
      (isVerbose ? [...groups.keys()].sort() : []).flatMap((group) =>
        groupLines(group, groups.get(group) ?? []),
      ),
    ),
    ...section("Values of hybrid that your overrides change", preview.overrides ?? []),
    ...section("Becomes public", publicLines(preview)),
    ...section("Opens to your LAN", lanLines(preview, settings)),
    ...section("New privileges and connections", accessLines(preview)),
    ...section("Restarts", restartLines(preview)),
    ...section("Waits for a reboot", waitingLines(preview, stack)),
    ...section("Replaced or deleted", riskLines(preview)),
    ...features
      .filter(({ title }) => isWhole || groups.has(title))
      .flatMap(({ title, plan }) => section(title, plan.summary ?? [])),
    ...(settings ? staticRecordSection(settings, preview, isWhole) : []),
    ...(settings ? hostnameSections(settings, preview, isWhole) : []),
    ...(settings ? backupSection(settings, preview, isWhole) : []),
    ...section("Cost", isWhole || changes.some(canCost) ? cost : []),
    ...section("Failure impact", [
      ...[...impact].flatMap(([effect, causes]) => [
        `if ${causes.join(" or ")} fails:`,
        `  ${explainImpact(effect, members)}`,
      ]),
      ...(settings && impact.size > 0 ? discoveryImpact(settings) : []),
    ]),
    ...(clusterVersions && settings && (isWhole || changes.length > 0) && !isStopped(preview)
      ? supportLines(clusterVersions, { stack, hasVps: hasSite(settings, "vps") })
      : []),
    ...section("Advice", findingLines(advisory, withoutOffer)),
    ...section("Warnings", [...warnings, ...downgradeWarnings(preview.versions)]),
    ...section("Errors", errors),
    ...section("Rejected by the policy pack", findingLines(mandatory, withoutOffer)),
    ...(offered
      ? section(`To allow it instead, ${offered.instruction} Pulumi.${stack}.yaml`, [offered.text])
      : []),
  ]
    .map(withoutDecrypted)
    .join("\n");
}
