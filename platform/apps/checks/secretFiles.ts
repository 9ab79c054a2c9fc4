import { settingFix } from "../../../config/problems/fix";
import { secretsOf } from "../model/secrets";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, completeAppsOf } from "./appEntries";
import type { Check } from "../../../config/checks/common/check";

/** Checks that `secretFiles` have their driver, and that no Secret gets a copy of one. */
export const appSecretFiles: Check = (settings) =>
  completeAppsOf(settings).flatMap(({ path, app }): readonly Problem[] => {
    const keys = Object.values(app.secretFiles ?? {}).map(({ vault }) => vault);
    if (keys.length > 0 && settings.vault?.csi !== true) {
      const message = "needs the Secrets Store CSI driver, got no vault.csi";
      return [{ path: `${path}.secretFiles`, message, ...settingFix("vault.csi", true) }];
    }
    return secretsOf(app).flatMap(({ path: key, source }) => {
      if (!("vault" in source) || !keys.includes(source.vault)) return [];
      const message = `expected a key that is not in 'secretFiles', got ${formatValue(source.vault)}; a variable would copy it to etcd`;
      return [appProblem(path, key, message, "use the key in only one of the two")];
    });
  });
