import { changesFix, editFix, removalFix, settingFix } from "../../problems/fix";
import type { Problem } from "../../problems/problem";
import { vaultRoles } from "../../sections/vault";
import { type Check, type PartialSettings, quorumNodesOf } from "../common/check";

/** The Raft storage of Vault shares the local-path volumes with Galera. */
function storageProblems(settings: PartialSettings): readonly Problem[] {
  const { storage } = settings.vault ?? {};
  const { zones = [], databaseGiB = 0 } = settings.dns ?? {};
  if (storage?.backend !== "raft" || storage.sizeGiB === undefined) return [];
  const { sizeGiB } = storage;
  const galeraGiB = zones.length > 0 ? databaseGiB : 0;
  const tooSmall = quorumNodesOf(settings)
    // `dnsDatabase` reports a volume that is too small for Galera alone.
    .filter(({ localPathGiB }) => galeraGiB <= localPathGiB)
    .filter(({ localPathGiB }) => galeraGiB + sizeGiB > localPathGiB);
  if (tooSmall.length === 0) return [];
  const sizes = tooSmall.map(({ name, localPathGiB }) => `${name} has ${localPathGiB}`).join(", ");
  const path = "vault.storage.sizeGiB";
  const freeGiB = Math.min(...tooSmall.map(({ localPathGiB }) => localPathGiB)) - galeraGiB;
  const message = `expected at most ${freeGiB}, the free space on the local-path volumes after Galera (${galeraGiB}), got ${sizeGiB}: ${sizes}`;
  const fix =
    freeGiB >= 1
      ? changesFix([
          { path: "vault.storage.backend", value: "raft" },
          { path, value: freeGiB },
        ])
      : editFix("raise localPathGiB of these nodes before their first boot");
  return [{ path, message, ...fix }];
}

/** Checks unseal method, storage, snapshots and login of Vault against each other. */
export const vault: Check = (settings) => {
  const { flavor, storage, unseal, formerUnseal, snapshots, oidc, external } = settings.vault ?? {};
  if (external !== undefined) return [];
  const problems: Problem[] = [];
  if (flavor === "vault" && unseal?.by === "static") {
    const path = "vault.unseal.by";
    const message =
      'expected transit, awskms, gcpckms, azurekeyvault or shamir, got "static", which only OpenBao supports';
    problems.push({ path, message, ...settingFix("vault.flavor", "openbao") });
  }
  if (formerUnseal?.by !== undefined && formerUnseal.by === unseal?.by) {
    const path = "vault.formerUnseal";
    const message = `expected another method than vault.unseal, got "${formerUnseal.by}"`;
    problems.push({ path, message, ...removalFix(path) });
  }
  if (storage?.backend === "postgresql" && snapshots !== undefined) {
    const path = "vault.snapshots";
    const message =
      "expected no snapshots with PostgreSQL storage, got some; back up PostgreSQL itself";
    problems.push({ path, message, ...removalFix(path) });
  }
  if (oidc?.groups !== undefined && Object.keys(oidc.groups).length === 0) {
    const path = "vault.oidc.groups";
    const message = `expected at least one of ${vaultRoles.join(", ")}, got none; nobody could log in`;
    problems.push({ path, message, ...settingFix(`${path}.admin[0]`, "owners") });
  }
  return [...problems, ...storageProblems(settings)];
};
