import { removalFix, settingFix } from "../../problems/fix";
import { nearest } from "../../../base/nearest";
import { patchesFor } from "../../model/nodes/patches";
import type { TopologyNode } from "../../model/nodes/topology";
import { formatValue, type Problem } from "../../problems/problem";
import {
  configuredServices,
  extensionAliases,
  guestAgent,
  officialExtensions,
} from "../../model/nodes/talosExtensions";
import { type Check, homeNodesOf, nodeNames, nodesOf, type PartialSettings } from "../common/check";

function nameProblem(name: string, path: string): Problem | undefined {
  if (name.includes("nvidia")) {
    const message = `expected no GPU driver, got ${formatValue(name)}; a node with a GPU gets the driver of its driverBranch`;
    return { path, message, ...removalFix(path) };
  }
  const [owner, shortName = ""] = name.split("/");
  if (owner !== "siderolabs" || officialExtensions.includes(shortName)) return undefined;
  if (extensionAliases.includes(shortName)) return undefined;
  // A name that resembles no official extension may be a new one.
  const suggestion = nearest(shortName, officialExtensions);
  if (suggestion === undefined) return undefined;
  const message = `expected an official Talos extension, got ${formatValue(name)}; did you mean "siderolabs/${suggestion}"?`;
  return { path, message, ...settingFix(path, `siderolabs/${suggestion}`) };
}

/** Talos ends a boot only when all services run, and reboots after 70 minutes otherwise. */
function serviceProblem(
  settings: PartialSettings,
  hasIt: (node: TopologyNode) => boolean,
  name: string,
  path: string,
): Problem | undefined {
  const service = configuredServices.get(name);
  if (service === undefined) return undefined;
  const kind = "ExtensionServiceConfig";
  const waiting = nodesOf(settings).filter(({ node }) => {
    const last = patchesFor(node, settings.talosPatches).findLast(
      (patch) => patch?.["kind"] === kind && patch["name"] === service,
    );
    return hasIt(node) && (last === undefined || last["$patch"] === "delete");
  });
  if (waiting.length === 0) return undefined;
  const message = `expected an ${kind} named ${service} in hybrid:talosPatches for ${nodeNames(waiting)}, got ${formatValue(name)} without one; a node would reboot every 70 minutes. Add the document (docs/operate/operations.md#extensions-with-a-service), or remove the extension`;
  const finding = {
    name: "extension-services-are-configured",
    subject: `extension '${name}'`,
  } as const;
  return { path, message, ...removalFix(path), finding };
}

/** Rejects misspelt and unconfigured Talos extensions, GPU drivers, and a home image without the QEMU guest agent. */
export const extensions: Check = (settings) => {
  const { vps, home } = settings.sites ?? {};
  const lists = [
    ...Object.entries({ vps, home }).map(([site, own]) => ({
      list: `sites.${site}.extensions`,
      names: own?.extensions,
      hasIt: (node: TopologyNode) => node.site === site,
    })),
    ...homeNodesOf(settings).map(({ path, node: own }) => ({
      list: `${path}${own.machine ? ".machine" : ""}.extensions`,
      names: own.machine?.extensions ?? own.extensions,
      hasIt: (node: TopologyNode) => node === own,
    })),
  ];
  const problems = lists.flatMap(({ list, names = [], hasIt }) =>
    names.flatMap((name, index) => {
      if (name === undefined) return [];
      const path = `${list}[${index}]`;
      return nameProblem(name, path) ?? serviceProblem(settings, hasIt, name, path) ?? [];
    }),
  );
  const names = home?.proxmox === undefined ? undefined : home.extensions;
  const isMissing = names?.every((name) => name !== undefined && name !== guestAgent) === true;
  if (names === undefined || !isMissing) return problems;
  const path = "sites.home.extensions";
  const message = `expected "${guestAgent}" in the list, got ${formatValue(names)}; Proxmox needs it to shut down a VM`;
  const fix = settingFix(`${path}[${names.length}]`, guestAgent);
  return [...problems, { path, message, ...fix }];
};
