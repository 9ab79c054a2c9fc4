import { appFinding } from "../../../config/problems/finding";
import { proxmoxOf } from "../../../config/sections/absentKeys";
import { publishedPortsOf } from "../../../config/model/network/ports";
import type { App } from "../model/apps";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { isUntainted } from "../../../config/model/nodes/topology";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, completeAppsOf } from "./appEntries";
import type { AppEntry } from "../model/validEntries";
import {
  type Check,
  hasValidRoles,
  nodesOf,
  type PartialSettings,
  namedNode,
  withoutWorkers,
} from "../../../config/checks/common/check";

function nodeProblems({ path, app }: AppEntry<App>, settings: PartialSettings): readonly Problem[] {
  const { gpu = false, node: chosen, site, devices = [] } = app;
  const refuse = (key: string, message: string, edit: string) => [
    appProblem(path, key, message, edit),
  ];
  if (gpu && site !== "home") {
    const message = `expected "home" beside 'gpu', got "${site}"; only nodes at home have a GPU`;
    return refuse("site", message, "set 'site: home'");
  }
  if (gpu && isHomeOnly(app) && publishedPortsOf(app).length > 0) {
    const message =
      "expected no published port beside 'gpu' and 'access: home', got one; only workers without a GPU open ports to the LAN";
    return refuse("ports", message, "remove 'publish'");
  }
  // The checks of shares report that node.
  if (!hasValidRoles(settings) || app.sharesOn !== undefined) return [];
  const candidatesOf = (cluster: PartialSettings): readonly string[] =>
    nodesOf(cluster)
      .filter(
        ({ node }) => node.site === site && (gpu ? "gpu" in node && node.gpu : isUntainted(node)),
      )
      .flatMap(({ node }) => node.name ?? []);
  if (gpu && candidatesOf(settings).length === 0) {
    const edit =
      "for NVIDIA, add 'gpu' to a VM (docs/features/inference.md). For Intel or AMD, replace 'gpu' by 'graphics: true'";
    const problem = appProblem(path, "gpu", "expected false, got true; no node has a GPU", edit);
    return [{ ...problem, ...(chosen === undefined ? { countsWorkers: true } : namedNode) }];
  }
  const names = candidatesOf(withoutWorkers(settings));
  // Another check reports a site without nodes.
  if (names.length === 0) return [];
  if (chosen !== undefined && !names.includes(chosen)) {
    const kind = gpu ? "with a GPU" : `of the site ${site} that runs applications`;
    const message = `expected a node ${kind}, got ${formatValue(chosen)}`;
    const isUnknown = !settings.nodes?.some((node) => node?.name === chosen);
    const problem = appProblem(path, "node", message, `choose from ${names.join(", ")}`);
    return [{ ...problem, ...(isUnknown && namedNode) }];
  }
  if (chosen !== undefined || devices.length === 0 || names.length === 1) return [];
  const message = `is missing, expected the node that has ${devices.join(", ")}`;
  return refuse("node", message, `set 'node' to one of ${names.join(", ")}`);
}

/** Directories of devices, each with a device in it. */
const deviceIn = new Map([
  ["/dev/dri", "renderD128"],
  ["/dev/bus/usb", "001/002"],
  ["/dev/snd", "controlC0"],
  ["/dev/dvb", "adapter0/frontend0"],
]);

function deviceProblems({ path, app }: AppEntry<App>): readonly Problem[] {
  const directory = app.devices
    ?.map((device) => device.replace(/\/+$/, ""))
    .find((device) => deviceIn.has(device));
  if (directory !== undefined) {
    const message = `expected devices, got the directory ${formatValue(directory)}; the pod would not start`;
    const edit =
      directory === "/dev/dri"
        ? "replace it by 'graphics: true'"
        : `name each device, such as ${directory}/${deviceIn.get(directory) ?? ""},`;
    const finding = appFinding("devices-are-not-directories", app.name, directory);
    return [{ ...appProblem(path, "devices", message, edit), finding }];
  }
  if ((app.devices ?? []).length === 0 || app.podSecurity === "privileged") return [];
  const message = `expected "privileged" beside 'devices', got "${app.podSecurity}"; only a privileged container can open a device, and it controls its node`;
  const edit =
    "replace 'devices' by 'graphics: true', or by 'usb' for a serial stick (docs/features/devices.md). For another device, set 'podSecurity: privileged' if you trust the image,";
  return [appProblem(path, "podSecurity", message, edit)];
}

function datastoreProblems(
  { path, app }: AppEntry<App>,
  settings: PartialSettings,
): readonly Problem[] {
  const known = Object.keys(proxmoxOf(settings)?.moreVolumeDatastores ?? {});
  return Object.entries(app.datastores ?? {}).flatMap(([volume, name]) => {
    const refuse = (message: string, edit: string) => appProblem(path, "datastores", message, edit);
    if (!Object.hasOwn(app.volumes, volume)) {
      const message = `expected paths of 'volumes', got ${formatValue(volume)}`;
      return refuse(message, "correct or remove the path");
    }
    if (app.site !== "home") {
      const message = `expected none on a VPS, got ${formatValue(name)}; datastores belong to Proxmox`;
      return refuse(message, "set 'site: home', or remove 'datastores'");
    }
    if (known.includes(name)) return [];
    return refuse(
      `expected a name in hybrid:sites.home.proxmox.moreVolumeDatastores, got ${formatValue(name)}`,
      `add '${name}: <datastore of Proxmox>' to that map, or ${known.length > 0 ? `choose from ${known.join(", ")}` : "remove 'datastores'"}`,
    );
  });
}

/** Checks the node, GPU, devices and datastores that an application asks for. */
export const appHardware: Check = (settings) =>
  completeAppsOf(settings).flatMap((entry) => [
    ...nodeProblems(entry, settings),
    ...deviceProblems(entry),
    ...datastoreProblems(entry, settings),
  ]);
