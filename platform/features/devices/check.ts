import { homeSiteOf, proxmoxOf } from "../../../config/sections/absentKeys";
import type { ResolvedApp } from "../../apps/model/app";
import { isExternal } from "../../apps/model/external";
import { appProblem, completeAppsOf } from "../../apps/checks/appEntries";
import { duplicates } from "../../../base/lists";
import { hasValidRoles, homeNodesOf } from "../../../config/checks/common/check";
import { editFix } from "../../../config/problems/fix";
import { hasScaleToZero } from "../../apps/model/scaleToZero";
import { isUntainted, isVm } from "../../../config/model/nodes/topology";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import type { DeviceKeys } from "./schema";

type Core = ValidParts<CoreSettings>;
type Entry = ResolvedApp<DeviceKeys>;

const drivers = ["siderolabs/i915", "siderolabs/xe", "siderolabs/amdgpu"];

function deviceProblems({ path, app }: Entry, core: Core): readonly Problem[] {
  const hasStick = (app.usb ?? []).length > 0;
  if (!hasStick && app.graphics !== true) return [];
  const own = hasStick ? "usb" : "graphics";
  const refuse = (key: string, expected: string, got: unknown, why: string, edit: string) => {
    const message = `expected ${expected} beside '${own}', got ${formatValue(got)}; ${why}`;
    return [appProblem(path, key, message, edit)];
  };
  const once = "only one pod can open a stick";
  if (app.site !== "home")
    return refuse("site", '"home"', app.site, "a VPS has no devices", "set 'site: home'");
  if (isExternal(app))
    return refuse("workloads", "none", "external", "its pods are yours", `remove '${own}'`);
  if (app.gpu === true)
    return refuse("gpu", "false", true, "an NVIDIA node has no device plugin", "keep one of them");
  if (hasStick && app.replicas > 1)
    return refuse("replicas", "1", app.replicas, once, "remove 'replicas'");
  if (hasStick && hasScaleToZero(app))
    return refuse("scaleToZero", "false", true, once, "remove 'scaleToZero'");

  const workers = homeNodesOf(core).filter(({ node }) => isUntainted(node));
  if (app.node === undefined && workers.length > 1) {
    const edit = `set 'node' to one of ${workers.map(({ node }) => node.name).join(", ")}`;
    return [appProblem(path, "node", "is missing, expected the node that has the device", edit)];
  }
  const chosen = workers.find(({ node }) => node.name === (app.node ?? node.name));
  // The core reports an unknown node.
  if (chosen === undefined || !hasValidRoles(core)) return [];
  const { name, machine, extensions } = chosen.node;
  if (isVm(chosen.node) && proxmoxOf(core)?.ha === true) {
    const message = `expected false, got true; Proxmox HA would move ${name} away from the device of '${app.name}'`;
    const edit = `remove hybrid:sites.home.proxmox.ha, or run '${app.name}' on a machine of your own`;
    return [{ path: "sites.home.proxmox.ha", message, ...editFix(edit) }];
  }
  const has = [
    ...(homeSiteOf(core)?.extensions ?? []),
    ...(machine?.extensions ?? extensions ?? []),
  ];
  if (app.graphics !== true || drivers.some((driver) => has.includes(driver))) return [];
  const list = `${chosen.path}${machine ? ".machine" : ""}.extensions`;
  const message = `expected a graphics driver for '${app.name}', got ${formatValue(has)}`;
  const edit = `add siderolabs/i915 (Intel) or siderolabs/amdgpu (AMD) to hybrid:${list}, as in 'extensions: [siderolabs/i915]'. If ${name} is deployed, then run 'hybrid upgrade' in place of 'hybrid up'`;
  return [{ path: list, message, ...editFix(edit) }];
}

export function checkDevices(_: unknown, core: Core): readonly Problem[] {
  const entries = completeAppsOf(core) as readonly Entry[];
  // Those with `devices` are first, so that the message names `usb`.
  const sticks = (["devices", "usb"] as const).flatMap((key) =>
    entries.flatMap(({ path, app }) =>
      (app[key] ?? []).map((stick) => ({ path, app, key, stick })),
    ),
  );
  const isOneNode = homeNodesOf(core).filter(({ node }) => isUntainted(node)).length === 1;
  return [
    ...entries.flatMap((entry) => deviceProblems(entry, core)),
    ...duplicates(sticks, ({ app, stick }) => `${isOneNode || app.node} ${stick}`)
      .filter(([{ key }]) => key === "usb")
      .map(([{ path, stick }, earlier]) => {
        const message = `expected an unused stick, got ${formatValue(stick)}, which hybrid:${earlier.path}.${earlier.key} has`;
        return appProblem(path, "usb", message, "remove one of the two");
      }),
  ];
}
