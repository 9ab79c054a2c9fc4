import { removalFix, settingFix } from "../fix";
import { nearest } from "../nearest";
import { formatValue, type Problem } from "../problem";
import { extensionAliases, officialExtensions } from "../talosExtensions";
import type { Check } from "./check";

const guestAgent = "siderolabs/qemu-guest-agent";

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

/** Rejects misspelt Talos extensions and GPU drivers, and a home image without the QEMU guest agent. */
export const extensions: Check = ({ sites }) => {
  const { vps, home } = sites ?? {};
  const problems = Object.entries({ vps: vps?.extensions, home: home?.extensions }).flatMap(
    ([site, names = []]) =>
      names.flatMap((name, index) =>
        name === undefined ? [] : (nameProblem(name, `sites.${site}.extensions[${index}]`) ?? []),
      ),
  );
  const names = home?.extensions;
  const isMissing = names?.every((name) => name !== undefined && name !== guestAgent) === true;
  if (names === undefined || !isMissing) return problems;
  const path = "sites.home.extensions";
  const message = `expected "${guestAgent}" in the list, got ${formatValue(names)}; Proxmox needs it to shut down a VM`;
  const fix = settingFix(`${path}[${names.length}]`, guestAgent);
  return [...problems, { path, message, ...fix }];
};
