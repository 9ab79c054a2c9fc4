import { editFix, settingFix } from "../../problems/fix";
import { hasSite, hasVendor } from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import type { Check } from "../common/check";

/** Checks the settings that only a stack with nodes at a site needs. */
export const siteSettings: Check = (settings) => {
  const { sites, network } = settings;
  const problems: Problem[] = [];
  if (hasSite(settings, "home") && sites !== undefined && sites.home === undefined) {
    problems.push({
      path: "sites.home",
      message: "is missing, expected a map, because a node is at home",
      cause: "missing",
      ...editFix(
        `make hybrid:sites.home a map of lanCidr, gateway, nameservers${hasVendor(settings, "proxmox") ? ", proxmox" : ""}`,
      ),
    });
  }
  if (hasSite(settings, "vps") && network?.adminCidrs?.length === 0) {
    problems.push({
      path: "network.adminCidrs",
      message: "expected at least 1 entry, got none; nobody could reach the APIs of a VPS",
      ...settingFix("network.adminCidrs[0]", "<your public IPv4 address>/32"),
    });
  }
  return problems;
};
