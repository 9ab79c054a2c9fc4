import path from "node:path";
import { type Policies, PolicyPack, type PolicyPackConfig } from "@pulumi/policy";
import { clearOverride, hideEncrypted } from "../platform/stackFile/encryptedSettings";
import type { Features } from "../platform/plans/feature";
import { featureFile } from "../platform/plans/featureFile";
import { resourcesSync } from "../base/pulumi/cli";
import { isSimulated } from "../config/run/simulatedRun";
import type { StateResource } from "../base/pulumi/state";
import { projectDirectory } from "../base/root";
import { readStackFileAt } from "../platform/stackFile/stackFile";
import { parseSection } from "../config/file/configKeys";
import { setCurrentStack } from "./engine/currentStack";
import { setEnabledFeatures } from "./engine/enabledFeatures";
import { withoutDefaults } from "./engine/programShape";
import {
  letRepairsGoOn,
  onStackConfiguration,
  readPropertiesOnce,
  watchRuleLevels,
} from "./engine/sdkHooks";
import {
  declaredFeatures,
  initialSettings,
  patchedFieldsIn,
  asDeployed,
} from "./engine/stackConfiguration";
import { suppressUnknownWarnings } from "./engine/suppressUnknownWarnings";
import { rulesWith } from "./rules";
import type { ParsedStackFile } from "../platform/stackFile/parsedStackFile";

/** The empty state of an offline preview says nothing about the real stack. */
function deployedResources(stack: string): readonly StateResource[] | undefined {
  const resources = resourcesSync({ stack, cwd: projectDirectory() });
  return isSimulated() && resources?.length === 0 ? undefined : resources;
}

function writtenFile(stack: string, features: Features): ParsedStackFile | undefined {
  try {
    return readStackFileAt(path.join(projectDirectory(), `Pulumi.${stack}.yaml`), features);
  } catch {
    // Settings in code need no stack file, and the program refuses an unreadable one.
    return undefined;
  }
}

/**
 * Serves the rules of the core, and those in `rules.ts` of each feature that the stack enables.
 *
 * @param directory the folder that contains `features`
 */
export function servePack(features: Features, directory?: string): void {
  // The SDK reads both at each request, and the configuration can arrive after the pack has started.
  const policies: Policies = [];
  const initial: PolicyPackConfig = {};
  onStackConfiguration((given, stack, { organization, isUpdate }) => {
    const config = asDeployed(given);
    // A backend without organizations reports this name.
    const prefix = ["", "organization"].includes(organization) ? "" : `${organization}/`;
    const file = writtenFile(stack, features);
    if (file !== undefined) hideEncrypted(file, (key) => config[key]);
    setCurrentStack({
      isUpdate,
      clearOverride: (text) => file && clearOverride(file, text),
      patchedFields: () => patchedFieldsIn(config, features),
      statedNodes: parseSection(config["hybrid:nodes"]),
      deployed: () => deployedResources(prefix + stack),
    });
    const enabled = declaredFeatures(config, features);
    setEnabledFeatures(enabled, features);
    const rules = rulesWith(
      [...enabled.keys()].flatMap(
        (key) => (featureFile(key, "rules", directory) as Policies | undefined) ?? [],
      ),
    );
    const served = "hybrid:nodes" in config ? rules : withoutDefaults(rules);
    policies.splice(0, policies.length, ...served.map(suppressUnknownWarnings));
    for (const name of Object.keys(initial)) Reflect.deleteProperty(initial, name);
    Object.assign(initial, initialSettings(rules, config, stack, features));
  });
  readPropertiesOnce();
  watchRuleLevels(policies);
  letRepairsGoOn();
  new PolicyPack(
    "hybrid-cluster",
    {
      policies,
      enforcementLevel: "mandatory",
      displayName: "Hybrid cluster",
      description: "Placement, quorum, ports, storage and identity of the hybrid cluster.",
    },
    initial,
  );
}
