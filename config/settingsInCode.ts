import * as pulumi from "@pulumi/pulumi";
import { wayToProject } from "../base/root";
import { judgingOfRun } from "./judgingOfRun";
import { ConfigError } from "./problems/configError";
import { joinProblems } from "./joinProblems";
import { withDeployedVersions } from "./deployed/state/versions";
import { judgeFindings } from "./checks/common/judgeFindings";
import { dnsTokenProblems } from "./checks/dns/provider";
import { fullKey, parseSection } from "./file/configKeys";
import { withFilesBeside } from "./file/filesBeside";
import { textFix } from "./problems/fix";
import { placeholdersOfRun } from "./deployed/state/placeholdersOfRun";
import type { Problem } from "./problems/problem";
import { warn, wordForCode } from "./problems/wording";
import type { Settings } from "./sections/settings";
import { exportedResources } from "../base/pulumi/stackState";
import { valueAt, valueAtPath } from "../base/values";
import { copyProblems, rememberValid } from "./copiedSettings";
import { secretsOfRun } from "./run/secretsOfRun";
import { lateValues, throwProblems } from "./problems/inCode";
import { type Platform, withStateProblems } from "./platform";
import { noteSecrets } from "./file/secretSettings";
import { validateWith } from "./validate";
import type { ClusterSettings } from "./writtenSettings";

export type { ClusterSettings };

/** An entry of `nodes`. */
export type WrittenNode = ClusterSettings["nodes"][number];

/** Defaults from all over the schema. Only validated settings have them all. */
const defaulted = [
  "cluster.gate.pollSeconds",
  "cluster.etcd.heartbeatMilliseconds",
  "network.reservedCidrs",
  "sites.vps.underlayMtuBytes",
  "registryMirrors",
  "dns.versions",
  "vault.refresh",
];

export const isValidated = (settings: ClusterSettings | Settings): settings is Settings =>
  defaulted.every((path) => valueAtPath(settings, path.split(".")) !== undefined) &&
  settings.nodes.every(({ localPathGiB }) => localPathGiB !== undefined);

const misplacedPolicy: Problem = {
  path: "policy",
  label: "settings.policy",
  message: "has no effect, because the policy pack starts before the program",
  ...textFix("write it as hybrid:policy into the stack's configuration"),
};

/**
 * Completes and checks settings as those of a stack file. Validated ones stay as they are, and are checked again if changed.
 * The checks that count TalosNodes are left to `withAddedWorkers`.
 *
 * @throws ConfigError with all problems
 */
export function validatedSettings(given: ClusterSettings | Settings, platform: Platform): Settings {
  if (isValidated(given)) {
    // Helm takes Outputs, and the plans of features are no settings.
    throwProblems(lateValues({ ...given, helmValues: {}, features: [] }, ["settings"]));
    throwProblems(copyProblems(given, platform));
    return rememberValid(given);
  }
  wordForCode();
  noteSecrets(secretsOfRun());
  throwProblems([
    ...lateValues(given, ["settings"]),
    ...("policy" in given ? [misplacedPolicy] : []),
  ]);
  const stack = pulumi.getStack();
  // Without undefined values, as in a stack file.
  const written = JSON.parse(JSON.stringify(given)) as Record<string, unknown>;
  const { sections, findings, locate } = withFilesBeside(wayToProject(), written);
  const name = valueAt(written, "cluster", "name");
  const resourcesOfCluster = (): unknown =>
    exportedResources()?.filter(
      (resource) => valueAt(resource, "inputs", "cluster", "name") === name,
    );
  sections["cluster"] = withDeployedVersions(sections["cluster"], stack, resourcesOfCluster, warn);
  // The policy pack skips an invalid section, with its limits.
  const policy = parseSection(pulumi.runtime.getConfig(fullKey("policy")));
  if (policy !== undefined) sections["policy"] = policy;
  const judging = judgingOfRun();
  const deployed = platform.withState(sections);
  const { settings, problems, warnings } = validateWith(platform, deployed.sections, {
    ...judging,
    awaitsWorkers: true,
  });
  const found = locate([
    ...withStateProblems(warnings, deployed.problems),
    ...problems,
    ...judgeFindings(findings, judging),
    ...placeholdersOfRun(settings ?? {}, judging),
    ...dnsTokenProblems(settings ?? {}, secretsOfRun()[fullKey("dnsToken")]),
  ]);
  const errors = joinProblems(found, { stack, file: undefined }, (text) => void warn(text));
  if (settings === undefined || errors.length > 0) throw new ConfigError(errors, stack);
  return rememberValid(settings);
}
