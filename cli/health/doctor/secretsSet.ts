import { enabledFeatures, neededSecrets } from "../../../config/model/features/enabled";
import type { Features } from "../../../config/model/features/feature";
import { neededCoreSecrets } from "../../../config/model/cluster/neededSecrets";
import { secretCommand } from "../../../config/problems/secretFixes";
import { features as allFeatures } from "../../../features";
import { type Check, ok, problem } from "../checks/check";

/** Checks that all secrets that the settings require are set and can be decrypted. */
export const secretsSetWith = (features: Features): Check => ({
  name: "secrets",
  run: async (context) => {
    const { settings, stack } = context;
    const secrets = await context.secrets();
    const sections = Object.fromEntries(settings.features?.map(({ key, own }) => [key, own]) ?? []);
    const ofFeatures = neededSecrets(enabledFeatures(sections, features));
    return [...neededCoreSecrets(settings), ...ofFeatures].map((secret) =>
      (secrets[secret.key] ?? "").trim() === ""
        ? problem(secret.key, "is not set", `${secretCommand(secret)} --stack ${stack}`)
        : ok(secret.key, "is set"),
    );
  },
});

export const secretsSet = secretsSetWith(allFeatures);
