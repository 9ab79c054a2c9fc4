import { lanNodesOf, lanPagesOf } from "../../../platform/apps/model/lanAddress";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { isStopped } from "../../../platform/apps/model/stopped";
import { type Json, objectAt, templateText } from "../../../base/json";
import { gatewayNames } from "../../../config/model/cluster/hostnames";
import { entryOf } from "../../../platform/apps/model/readyMadeSettings";
import { type Monitoring, receiversOf } from "../../../platform/features/monitoring/schema";
import { settingsPlace } from "../../../config/problems/wording";
import type { Status } from "../../health/status/clusterStatus";
import { hasCertificates } from "../../health/status/hostnames";
import { statusScreen } from "../../health/status/screen";
import { forwardLines, homeLines, recordLines } from "../preview/records";
import type { BackupResult } from "./backup";
import { indented, type UpContext } from "./context";

export interface UpResult extends Pick<UpContext, "stack" | "settings"> {
  readonly outputs: Json;
  /** Or why the cluster could not be read. */
  readonly status: Status | string;
  readonly backup: BackupResult;
  /** The cluster is new, so the screen has all of it. */
  readonly isFirst: boolean;
  /** The host names whose DNS record exists. */
  readonly resolving: readonly string[];
  /** Nothing shows whether the registrar has the DS records, so only a change of the zones names them. */
  readonly changesZones: boolean;
  /** An external Vault does not accept the cluster yet. */
  readonly needsVaultSetup: boolean;
  /** The namespaces in which the run has changed an object. */
  readonly changed?: readonly unknown[];
  /** Further ones, each with its fix. */
  readonly tasks?: readonly string[] | undefined;
}

const withLines = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [[title, ...lines.map(indented)].join("\n")];

function dnsTasks({
  settings,
  stack,
  outputs,
  status,
  resolving,
  changesZones,
}: UpResult): readonly string[] {
  const textsOf = (name: string): readonly (readonly [string, string])[] =>
    Object.entries(objectAt(outputs, name)).map(([key, value]) => [key, templateText(value)]);
  const { certificates, gateway, dns } = settings;
  const isOpen = (name: string): boolean => !resolving.includes(name);
  const hasTls = gatewayNames(settings).length > 0 && gateway.proxy?.tls !== false;
  // An issued certificate proves the delegation, and the way from the internet.
  const isIssued = typeof status !== "string" && hasCertificates(status);
  const records = [
    ...withLines(
      `At the registrar, delegate ${dns.zones.map(({ name }) => name).join(", ")} to these name servers, with their addresses as glue records:`,
      isIssued || (resolving.length > 0 && !gatewayNames(settings).some(isOpen))
        ? []
        : textsOf("nameServers").map((row) => row.join("  ")),
    ),
    ...withLines("Create these DNS records:", recordLines(settings, outputs, [], isOpen)),
  ];
  const forwards = hasTls && !isIssued ? forwardLines(settings, outputs) : [];
  const again = `The certificates then follow within hours. To request them at once: hybrid up --stack ${stack}`;
  const isStaging =
    (hasTls || homeLines(settings).length > 0) &&
    certificates.environment === "staging" &&
    !certificates.acme;
  return [
    ...forwards,
    ...records,
    ...(hasTls && records.length + forwards.length > 0 ? [again] : []),
    ...withLines(
      "After the delegation, give the registrar the DS records that this prints:",
      changesZones || !isIssued ? textsOf("dsCommands").map(([, command]) => command) : [],
    ),
    ...withLines("Create these names in your router:", homeLines(settings, [], isOpen)),
    ...(isStaging
      ? [
          `Browsers do not trust staging certificates. Set hybrid:certificates.environment to production in ${settingsPlace(stack)}, and run 'hybrid up' again.`,
        ]
      : []),
  ];
}

/** Where `hybrid up` writes the stack output `vaultSetup`, below the project. */
export const vaultSetupFile = (stack: string): string => `dist/vault-setup-${stack}.sh`;

/** The store of `hybrid:telemetry` has its own alerts. */
const tellsNobody = ({ features = [] }: UpResult["settings"]): boolean =>
  !features.some(
    ({ key, own }) =>
      key === "telemetry" || (key === "monitoring" && receiversOf(own as Monitoring).length > 0),
  );

/** Where the changed applications are in the LAN. No task names these addresses. */
const addressLines = ({ settings, changed = [] }: UpResult): readonly string[] =>
  resolvedAppsOf(settings).flatMap(({ entry, app }) => {
    const pages = lanPagesOf(app, lanNodesOf(settings, app));
    if (pages.length === 0 || isStopped(app) || !changed.includes(app.name)) return [];
    const login = entryOf(entry)?.firstLogin && `  First login: hybrid app password ${app.name}`;
    return [`${app.name} is at ${pages.join(" or ")}`, login ?? []].flat();
  });

/** The full status has a note for a missing bucket. The short one leaves it to this task. */
function bucketTasks({ status, backup, isFirst }: UpResult): readonly string[] {
  const notes = isFirst || typeof status === "string" ? [] : status.report.notes;
  const note = notes.find(({ kind }) => kind === "bucket");
  const local = "The state backups are in a folder of this machine.";
  if (note)
    return [
      `${backup.isLocal ? `${local} ` : ""}The cluster has data without backups. Fix: ${note.next}`,
    ];
  return backup.isLocal
    ? [
        `${local} Set hybrid:backup, or 'remote' in backup.yaml (docs/operate/backups.md#backups-of-the-state).`,
      ]
    : [];
}

/** What runs, and what only the owner can do. */
export function resultScreen(result: UpResult): string {
  const { stack, settings, status, backup, isFirst, needsVaultSetup } = result;
  const addresses = addressLines(result);
  const tasks = [
    ...dnsTasks(result),
    ...withLines(
      `${settings.vault.external?.url ?? ""} does not accept this cluster yet. Run this as its administrator:`,
      needsVaultSetup ? [`sh ${vaultSetupFile(stack)}`] : [],
    ),
    ...bucketTasks(result),
    ...(backup.tasks ?? []),
    ...(result.tasks ?? []),
  ];
  return [
    typeof status === "string"
      ? `Cluster ${settings.cluster.name}: unknown\n  ${status}`
      : statusScreen(status.report, !isFirst),
    ...(backup.remote === undefined
      ? []
      : [`${isFirst ? "\n" : ""}The state is backed up in ${backup.remote}`]),
    ...(tellsNobody(settings)
      ? [
          "Nobody is told when an application or a backup fails: docs/features/monitoring.md#alerts-alone",
        ]
      : []),
    ...(isFirst
      ? [
          "To use kubectl and talosctl, run this in the project's folder:",
          '  export PATH="$PWD/.tools/bin:$PATH" KUBECONFIG="$PWD/kubeconfig" TALOSCONFIG="$PWD/talosconfig"',
        ]
      : []),
    ...(isFirst && addresses.length > 0 ? [""] : []),
    ...addresses,
    ...(tasks.length > 0 ? ["", "Left to you"] : []),
    ...tasks.map((text, index) => `  ${index + 1}. ${text.replaceAll("\n", "\n     ")}`),
  ].join("\n");
}
