import { type Json, objectAt, templateText, textAt } from "../../../config/json";
import { gatewayNames } from "../../../config/planning/hostnames";
import { hasSite } from "../../../config/planning/topology";
import type { CheckResult } from "../../health/checks/runChecks";
import type { Status } from "../../health/status/clusterStatus";
import { hasCertificates } from "../../health/status/hostnames";
import { statusScreen } from "../../health/status/screen";
import { repeatOrders } from "../../health/verify/repeatOrders";
import { keyFilesOf } from "../../stack/passphrase";
import { homeLines, recordLines } from "../preview/records";
import type { BackupResult } from "./backup";
import { indented, type UpContext } from "./context";

export interface UpResult extends Pick<UpContext, "directory" | "stack" | "settings"> {
  readonly outputs: Json;
  /** Or why the cluster could not be read. */
  readonly status: Status | string;
  readonly backup: BackupResult;
  /** The doctor's findings about the backups of the cluster's data. */
  readonly findings: readonly CheckResult[];
}

function clusterLines({ settings, status, backup }: UpResult): readonly string[] {
  return [
    typeof status === "string"
      ? `Cluster ${settings.cluster.name}: unknown\n  ${status}`
      : statusScreen(status.report),
    ...(backup.remote === undefined ? [] : ["", `The state is backed up in ${backup.remote}`]),
  ];
}

const withLines = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [[title, ...lines.map(indented)].join("\n")];

/** An issued certificate proves that the records or the delegation exist. */
function dnsTasks({ settings, stack, outputs, status }: UpResult): readonly string[] {
  const textsOf = (name: string): readonly (readonly [string, string])[] =>
    Object.entries(objectAt(outputs, name)).map(([key, value]) => [key, templateText(value)]);
  const zones = settings.dns.zones.map(({ name }) => name).join(", ");
  const records = [
    ...withLines(
      `At the registrar, delegate ${zones} to these name servers, with their addresses as glue records:`,
      textsOf("nameServers").map((row) => row.join("  ")),
    ),
    ...withLines("Create these DNS records:", recordLines(settings, outputs)),
  ];
  const signed = withLines(
    "After the delegation, give the registrar the DS records that this prints:",
    textsOf("dsCommands").map(([, command]) => command),
  );
  const { certificates, gateway } = settings;
  const hasTls = gatewayNames(settings).length > 0 && gateway.proxy?.tls !== false;
  const router = withLines("Create these names in your router:", homeLines(settings));
  const isStaging =
    (hasTls || router.length > 0) && certificates.environment === "staging" && !certificates.acme;
  const [action, command] = hasSite(settings, "vps")
    ? [
        "restart cert-manager",
        "kubectl --namespace cert-manager rollout restart deployment cert-manager",
      ]
    : ["repeat the orders of cert-manager", repeatOrders];
  const restart = withLines(
    `Once the names resolve, ${action}, which may otherwise wait half an hour or longer:`,
    hasTls && records.length > 0 ? [command] : [],
  );
  const production = `Browsers do not trust staging certificates. Once they are issued, set hybrid:certificates.environment\nto production in Pulumi.${stack}.yaml, and run 'hybrid up' again.`;
  return [
    ...(typeof status !== "string" && hasCertificates(status)
      ? signed
      : [...records, ...signed, ...restart, ...router]),
    ...(isStaging ? [production] : []),
  ];
}

/** Where `hybrid up` writes the stack output `vaultSetup`, below the project. */
export const vaultSetupFile = (stack: string): string => `dist/vault-setup-${stack}.sh`;

function vaultTasks({ settings, stack, outputs }: UpResult): readonly string[] {
  const url = settings.vault.external?.url;
  if (url === undefined || textAt(outputs, "vaultSetup") === "") return [];
  return withLines(
    `If ${url} is not configured for this cluster yet, run this as its administrator:`,
    [`sh ${vaultSetupFile(stack)}`],
  );
}

function keyTasks({ directory, stack }: UpResult): readonly string[] {
  const files = keyFilesOf(directory, stack);
  if (files.length === 0) return [];
  return [
    `Copy ${files.join(" and ")} to a password manager. A restore needs ${files.length > 1 ? "both" : "it"}.`,
  ];
}

function bucketTasks({ findings }: UpResult): readonly string[] {
  if (findings.length === 0) return [];
  return [
    "The cluster has data without backups. Set hybrid:backup (docs/backups.md#set-a-bucket).",
  ];
}

/** What runs, and what only the owner can do. */
export function resultScreen(result: UpResult): string {
  const { task } = result.backup;
  const tasks = [
    ...dnsTasks(result),
    ...vaultTasks(result),
    ...keyTasks(result),
    ...(task ? [task] : []),
    ...bucketTasks(result),
  ];
  return [
    ...clusterLines(result),
    "",
    "To use kubectl and talosctl, run this in the project's folder:",
    '  export PATH="$PWD/.tools/bin:$PATH" KUBECONFIG="$PWD/kubeconfig" TALOSCONFIG="$PWD/talosconfig"',
    ...(tasks.length > 0 ? ["", "Left to you"] : []),
    ...tasks.map((text, index) => `  ${index + 1}. ${text.replaceAll("\n", "\n     ")}`),
  ].join("\n");
}
