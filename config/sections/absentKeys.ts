import { RunError } from "../../base/pulumi/runError";
import { editFix } from "../problems/fix";
import type { Problem } from "../problems/problem";
import type { Settings } from "./settings";

/*
 * The types of settings and secrets have the keys of both sites, because the code of owners reads them. In a stack
 * without one of the sites, reading such a key throws an error with the fix. Ask `hasSite` or `homeSiteOf` first.
 * The same holds for `sites.home.proxmox`, with `hasVendor` and `proxmoxOf`.
 */

/** Adds a key that throws when it is read. Copies, JSON and `Object.keys` omit it. */
export function withAbsentKey<Owner extends object>(
  owner: Owner,
  key: string,
  { path, message, fix }: Problem,
): Owner {
  return Object.defineProperty(owner, key, {
    get: (): never => {
      throw new RunError(`hybrid:${path}: ${message}. Fix: ${fix}`);
    },
  });
}

/** The section `sites.home`; undefined if the stack file has none. */
export const homeSiteOf = <Home>({
  sites,
}: {
  readonly sites?: { readonly home?: Home } | undefined;
}): Home | undefined =>
  sites !== undefined && Object.keys(sites).includes("home") ? sites.home : undefined;

/** The section `sites.home.proxmox`; undefined if the stack file has none. */
export function proxmoxOf<Proxmox>(settings: {
  readonly sites?: { readonly home?: { readonly proxmox?: Proxmox } | undefined } | undefined;
}): Proxmox | undefined {
  const home = homeSiteOf(settings);
  return home !== undefined && Object.keys(home).includes("proxmox") ? home.proxmox : undefined;
}

/** The settings as the program gets them. */
export function withAbsentHome<Given extends Pick<Settings, "sites">>(settings: Given): Given {
  if (proxmoxOf(settings) !== undefined) return settings;
  if (homeSiteOf(settings) !== undefined) {
    const home = withAbsentKey({ ...settings.sites.home }, "proxmox", {
      path: "sites.home.proxmox",
      message: "is missing, but TypeScript code reads it",
      ...editFix('add that section, or read it only if hasVendor(settings, "proxmox")'),
    });
    return { ...settings, sites: { ...settings.sites, home } };
  }
  const sites = withAbsentKey({ ...settings.sites }, "home", {
    path: "sites.home",
    message: "is missing, but TypeScript code reads it",
    ...editFix('add hybrid:sites.home, or read it only if hasSite(settings, "home")'),
  });
  return { ...settings, sites };
}
