import { enabledFeatures, neededSecrets } from "../../../platform/plans/enabled";
import type { Features } from "../../../platform/plans/feature";
import { neededCoreSecrets } from "../../../config/model/cluster/neededSecrets";
import type { SecretSpec } from "../../../config/names/coreSecrets";
import { secretCommand } from "../../../config/problems/secretFixes";
import { features as allFeatures } from "../../../platform/features";
import { type Check, type CheckContext, ok, problem } from "../checks/check";
import { hasDeployedCluster } from "./deployedCluster";

/** A new key does not open what a deployed cluster has encrypted with the former one. */
async function fixOf({ stack, state }: CheckContext, secret: SecretSpec): Promise<string> {
  const command = `${secretCommand(secret)} --stack ${stack}`;
  if (!secret.isGenerated) return command;
  const mayBeDeployed = await hasDeployedCluster(state).catch(() => true);
  return mayBeDeployed
    ? `if the cluster already uses one, take it from an earlier Pulumi.${stack}.yaml, in Git or a backup. Otherwise: ${command}`
    : command;
}

/** Checks that all secrets that the settings require are set and can be decrypted. */
export const secretsSetWith = (features: Features): Check => ({
  name: "secrets",
  run: async (context) => {
    const { settings } = context;
    const secrets = await context.secrets();
    const sections = Object.fromEntries(settings.features?.map(({ key, own }) => [key, own]) ?? []);
    const ofFeatures = neededSecrets(enabledFeatures(sections, features));
    const findings = [...neededCoreSecrets(settings), ...ofFeatures].map(async (secret) =>
      (secrets[secret.key] ?? "").trim() === ""
        ? problem(secret.key, "is not set", await fixOf(context, secret))
        : ok(secret.key, "is set"),
    );
    return Promise.all(findings);
  },
});

export const secretsSet = secretsSetWith(allFeatures);
