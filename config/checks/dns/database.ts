import { settingFix } from "../../problems/fix";
import { galeraProblems } from "../../model/dns/galeraOptions";
import { type Check, quorumNodesOf } from "../common/check";

/** Checks the timeouts of Galera against each other, and its disks against the local-path volumes. */
export const dnsDatabase: Check = (settings) => {
  const { zones = [], databaseGiB, galera = {} } = settings.dns ?? {};
  const timeouts = galeraProblems(galera).map(({ setting, message, minimum }) => {
    const path = `dns.galera.${setting}`;
    return { path, message, ...settingFix(path, minimum) };
  });
  const nodes = zones.length === 0 || databaseGiB === undefined ? [] : quorumNodesOf(settings);
  const tooSmall = nodes.filter(({ localPathGiB }) => localPathGiB < (databaseGiB ?? 0));
  if (databaseGiB === undefined || tooSmall.length === 0) return timeouts;
  const sizes = tooSmall.map(({ name, localPathGiB }) => `${name} has ${localPathGiB}`).join(", ");
  const path = "dns.databaseGiB";
  const message = `expected at most the size of the local-path volumes, got ${databaseGiB}: ${sizes}`;
  const maximum = Math.min(...nodes.map(({ localPathGiB }) => localPathGiB));
  const { storage, external } = settings.vault ?? {};
  const vaultGiB = storage?.backend === "raft" && !external ? (storage.sizeGiB ?? 0) : 0;
  return [...timeouts, { path, message, ...settingFix(path, Math.max(maximum - vaultGiB, 1)) }];
};
