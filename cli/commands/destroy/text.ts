import { shareName } from "../../../config/model/storage/machineShares";
import { machineSharesOf } from "../../../config/model/storage/shares";
import { createBill, totalEuros } from "../../../config/model/cost/bill";
import type { Billable } from "../../../config/model/cost/billable";
import { textAt, valueAt } from "../../../base/json";
import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import { type OwnCosts, ownCostsOf, serverEuros } from "../../../config/model/cost/ownersBill";
import { orderDates } from "../../../config/model/cost/serverOrder";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import { ageRows, type StoredData, unreadableBuckets } from "../../backups/data/stored";
import { backupJobs } from "../../backups/jobs";
import { printable } from "../../base/terminal/printable";
import { table } from "../../base/terminal/table";
import {
  inputsOf,
  isOfProgram,
  isProtectedByOwner,
  isReal,
  resourceNameOf,
  outputsOf,
  type Resource,
} from "../../stack/state/resources";
import type { Inventory } from "./inventory";
import type { OwnMachines } from "./machines";
import type { DestroyPlan } from "./plan";

type Row = readonly string[];

/** Vendors and claims supply the names. */
const section = (title: string, rows: readonly Row[]): readonly string[] =>
  rows.length === 0
    ? []
    : [title, table(rows.map((row) => row.map((cell) => printable(cell)))), ""];

const gib = (bytes: number): string => `${Math.round(bytes / 2 ** 30)} GiB`;
const monthly = (euros: number): string => `${euros.toFixed(2)} EUR a month`;

function priceOf(billable: Billable): string {
  const { lines } = createBill([billable], hetznerPrices);
  return lines.length === 0 ? "" : monthly(totalEuros(lines));
}

function serverDetails(server: Resource, own: OwnCosts): string {
  const inputs = inputsOf(server);
  const order = {
    kind: "server",
    name: resourceNameOf(server),
    serverType: textAt(inputs, "serverType"),
    location: textAt(inputs, "location"),
    hasBackups: false,
  } as const;
  const [held, today] = serverEuros(
    [{ ...order, ...orderDates(valueAt(inputs, "labels")) }, order],
    own,
  );
  const prices =
    held && today && held < today
      ? `, held at ${monthly(held)}; a new one costs ${today.toFixed(2)}`
      : "";
  return `${order.serverType} in ${order.location}${prices}`;
}

const kindNames: Readonly<Record<string, string>> = {
  [resourceType.pciMapping]: "PCI mapping",
  [resourceType.homeImage]: "Talos image in Proxmox",
  [resourceType.haResource]: "HA resource",
  [resourceType.haRule]: "HA rule",
};

/** `firewall` for `hcloud:index/firewall:Firewall`. */
const kindOf = ({ type }: Resource): string =>
  kindNames[type] ??
  (type.split(":").at(-1) ?? type)
    .replace(/Legacy$/, "")
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, " ")
    .toLowerCase();

const machineRows: Readonly<Record<string, (resource: Resource, own: OwnCosts) => Row>> = {
  [resourceType.server]: (server, own) => [
    "server",
    resourceNameOf(server),
    serverDetails(server, own),
  ],
  [resourceType.homeVm]: (vm) => ["VM", resourceNameOf(vm), `ID ${vm.id ?? ""}, with its disks`],
  [resourceType.primaryIp]: (address) => ["address", textAt(outputsOf(address), "ipAddress"), ""],
};

function deletedRows({ deleted, volumes, disks }: DestroyPlan, own: OwnCosts): readonly Row[] {
  const real = deleted.filter(isReal);
  const others = real.filter(({ type }) => machineRows[type] === undefined);
  const kinds = [...new Set(others.filter(isOfProgram).map(kindOf))];
  return [
    ...Object.entries(machineRows).flatMap(([type, rowOf]) =>
      real.filter((resource) => resource.type === type).map((resource) => rowOf(resource, own)),
    ),
    ...volumes.map(({ claim, size }) => ["volume", claim, `${size} GB at Hetzner`]),
    ...disks.map(({ claim, size, datastore, host, isShared }) => [
      "volume",
      claim,
      `${gib(size)} on ${datastore}${isShared ? "" : ` of ${host}`}`,
    ]),
    ...others
      .filter((resource) => !isOfProgram(resource))
      .map((resource) => ["your own", resourceNameOf(resource), resource.type]),
    ...(kinds.length === 0 ? [] : [["other", "", kinds.join(", ")]]),
  ];
}

/** What the vendors have beside the cluster. */
export function stayingLines(
  { vps, home }: Inventory,
  title: (where: string) => string,
): readonly string[] {
  const atHetzner = [
    ...(vps?.servers ?? []).map(({ name }) => ["server", name, ""]),
    ...(vps?.addresses ?? [])
      .filter(({ type }) => type === "ipv4")
      .map(({ ip }) => ["address", ip, priceOf({ kind: "primaryIpv4", name: ip })]),
    ...(vps?.volumes ?? []).map(({ name, size }) => [
      "volume",
      `${name} (${size} GB)`,
      priceOf({ kind: "volume", name, sizeGb: size }),
    ]),
    ...(vps?.snapshots ?? []).map(({ description: name, image_size: size }) => [
      "snapshot",
      name,
      priceOf({ kind: "snapshot", name, sizeGb: size ?? 0 }),
    ]),
  ];
  const atHome = (home?.disks ?? []).map(({ volid, size, host }) => [
    "volume",
    volid,
    `${gib(size)} on ${host}`,
  ]);
  return [
    ...section(`${title("in the Hetzner project")}, and costs money`, atHetzner),
    ...section(title("in Proxmox"), atHome),
    ...(home?.offlineHosts ?? []).map(
      (host) => `The Proxmox host ${printable(host)} is offline. Volumes on it stay.`,
    ),
  ];
}

function bucketsOf(settings: Settings): readonly string[] {
  const all = [settings.appBackups, ...backupJobs(settings).map((job) => job.settings)];
  return [
    ...new Set(all.flatMap((target) => (target ? [`${target.bucket} at ${target.endpoint}`] : []))),
  ];
}

function keptRows({ kept }: DestroyPlan, settings: Settings): readonly Row[] {
  return [
    [
      "identities",
      "the cluster's keys and generated passwords in the state, keys/, and the backups of the state",
    ],
    ...bucketsOf(settings).map((bucket) => [
      "backups",
      `the bucket ${bucket}, which its vendor keeps billing`,
    ]),
    ...kept
      .filter(isProtectedByOwner)
      .map((resource) => ["protected", `${resourceNameOf(resource)} (${resource.type})`]),
    ["names", "domains, delegations and records at your registrar and DNS provider"],
  ];
}

/** Without the key of a repository, the snapshot of a failed run looks like any other. */
export const backupsText = (stored: readonly StoredData[], stack: string): string =>
  [
    "",
    ...section("The newest backups", ageRows(stored)),
    ...(stored.some(({ newest }) => newest?.id.includes("/snapshots/"))
      ? [
          `The newest can be from a run that failed, or from before a restore or a copy.\n'hybrid backups --stack ${stack}' has the regular ones, and marks the incomplete.`,
        ]
      : []),
    ...unreadableBuckets(stored).map((cause) => `warning: ${cause}`),
  ].join("\n");

/** What the owner reads before the question. */
export function destructionText(
  cluster: string,
  plan: DestroyPlan,
  settings: Settings,
  warnings: readonly string[],
  machines: OwnMachines = [],
): string {
  const hasBackups = bucketsOf(settings).length > 0;
  return [
    "",
    ...section(`This deletes the cluster ${cluster}`, [
      ...machines.map(({ name }) => [
        "machine",
        name,
        "is reset: its machine config, etcd and local-path",
      ]),
      ...deletedRows(plan, ownCostsOf(settings.policy)),
    ]),
    ...section("This is kept", [
      ...machines.map(({ name }) => ["volumes", `those of applications on the disks of ${name}`]),
      ...machineSharesOf(settings).map((share) => [
        "share",
        `${shareName(share)}, with its files on ${share.node}`,
      ]),
      ...keptRows(plan, settings),
    ]),
    ...stayingLines(plan.staying, (where) => `This stays ${where}`),
    hasBackups
      ? "All data on the nodes and the deleted volumes is lost, unless it has a backup. 'hybrid doctor' shows which has none."
      : "All data on the nodes and the deleted volumes is lost: the stack file configures no backups.",
    ...(machines.length > 0 ? ["That does not hold for the volumes that are listed as kept."] : []),
    ...(plan.servers.length === 0
      ? []
      : [
          "Hetzner deletes its own backups of these servers. Held prices end: a new server costs today's price, and its type can be sold out.",
        ]),
    ...warnings.map((warning) => `warning: ${warning}`),
    "",
  ].join("\n");
}
