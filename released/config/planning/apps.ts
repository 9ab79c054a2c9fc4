import { type App, completeAppIn } from "../../../config/model/apps/apps";
import { storedSecretKeys } from "../../../config/model/apps/storedSecrets";
import type { AppSettings } from "../../../config/sections/app";
import type { Settings } from "../../../config/sections/settings";

export * from "../../../config/model/apps/apps";

/** An application with the defaults that hold in any cluster. */
export const completeApp = (settings: AppSettings): App => completeAppIn({}, settings);

/** Keys below `apps:` of the secrets that applications and features read from the configuration of the stack. */
export const appSecretKeys = (
  apps: readonly AppSettings[],
  features: Settings["features"] = [],
): readonly string[] => storedSecretKeys({ apps, features });
