import type { Policies, Policy } from "@pulumi/policy";
import * as deserialization from "@pulumi/policy/deserialize";
import * as proxies from "@pulumi/policy/proxy";
import * as pulumi from "@pulumi/pulumi";
import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { type AnalyzeDiagnostic, EnforcementLevel } from "@pulumi/pulumi/proto/analyzer_pb";
import { goesOnAfterFindings } from "../../config/run/repairRun";
import { reportFact } from "../../config/run/runFacts";
import { withoutNulls } from "../../base/values";
import { programInputs } from "./program";
import { configuredLevels } from "./ruleLevels";
import { sentProperties } from "./secretMarks";
import type { Config } from "./stackConfiguration";

/* All patches of the policy SDK. It has no API for the stack's configuration, the marks of secrets or a rule's level. */

interface Run {
  readonly organization: string;
  readonly isUpdate: boolean;
}

/**
 * Calls `apply` with the configuration of the stack. Pulumi's own language host gives it to the process.
 * Otherwise the engine sends it before it asks for the rules, and `apply` is called again.
 */
export function onStackConfiguration(
  apply: (config: Config, stack: string, run: Run) => void,
): void {
  // `pulumi policy analyze` tells neither, and is no update.
  const dryRun = process.env["PULUMI_NODEJS_DRY_RUN"];
  const organization = process.env["PULUMI_NODEJS_ORGANIZATION"] ?? "";
  apply(pulumi.runtime.allConfig(), pulumi.getStack(), {
    organization,
    isUpdate: dryRun === "false",
  });
  const method = AnalyzerService.configureStack;
  const deserialize = method.requestDeserialize;
  method.requestDeserialize = (bytes) => {
    const request = deserialize(bytes);
    apply(Object.fromEntries(request.getConfigMap().toArray()), request.getStack(), {
      organization: request.getOrganization(),
      isUpdate: dryRun !== "true" && !request.getDryRun(),
    });
    return request;
  };
}

/** Functions of the SDK without type declarations. */
interface Deserialization {
  deserializeProperties: (properties: object | undefined, keepSecrets: boolean) => object;
}
interface Proxies {
  unknownCheckingProxy: (properties: object) => object;
}

/**
 * Makes the SDK read the properties of a resource once, and not once for each rule. All rules get the
 * same object, which is the key of the caches in `oncePerResource.ts`.
 *
 * It also removes nulls, and keeps the marks of secrets. It changes only `@pulumi/policy`, whose version is fixed.
 */
export function readPropertiesOnce(): void {
  const sdk = deserialization as unknown as Deserialization;
  const read = sdk.deserializeProperties;
  const results = new WeakMap<object, object>();
  sdk.deserializeProperties = (properties, keepSecrets) => {
    if (properties === undefined || keepSecrets) return read(properties, keepSecrets);
    const result = results.get(properties) ?? withoutNulls(read(properties, keepSecrets));
    results.set(properties, result);
    sentProperties.set(result, properties as { toJavaScript: () => unknown });
    return result;
  };

  const checking = proxies as unknown as Proxies;
  const wrap = checking.unknownCheckingProxy;
  const wrapped = new WeakMap<object, object>();
  checking.unknownCheckingProxy = (properties) => {
    const proxy = wrapped.get(properties) ?? wrap(properties);
    wrapped.set(properties, proxy);
    const sent = sentProperties.get(properties);
    if (sent !== undefined) sentProperties.set(proxy, sent);
    return proxy;
  };
}

const levelNames = {
  [EnforcementLevel.ADVISORY]: "advisory",
  [EnforcementLevel.MANDATORY]: "mandatory",
  [EnforcementLevel.DISABLED]: "disabled",
  [EnforcementLevel.REMEDIATE]: "remediate",
} as const;

/** Nothing violates these rules. A pack can only print by a violation, which no setting may make a refusal. */
const informational = ["monthly-cost-is-shown", "unchecked-values-are-listed"];

const isEnabled = ({ name }: Policy): boolean => configuredLevels.get(name) !== "disabled";

/** Only a rule on single resources gets their inputs. The first rule collects them, in case all such rules are disabled. */
function keepCollectingInputs(rules: Policies): void {
  const first = rules.find(isEnabled);
  if (first === undefined) return;
  const validations = "validateResource" in first ? [first.validateResource ?? []].flat() : [];
  Object.assign(first, {
    validateResource: [programInputs.note.bind(programInputs), ...validations],
  });
}

/** The SDK does not tell a rule its level. Only the engine's request has the final one, with that of `all`. */
export function watchRuleLevels(rules: Policies): void {
  const method = AnalyzerService.configure;
  const deserialize = method.requestDeserialize;
  method.requestDeserialize = (bytes) => {
    const request = deserialize(bytes);
    configuredLevels.clear();
    request.getPolicyconfigMap().forEach((config, rule) => {
      const prints = config.getEnforcementlevel() !== EnforcementLevel.DISABLED;
      if (prints && informational.includes(rule))
        config.setEnforcementlevel(EnforcementLevel.ADVISORY);
      configuredLevels.set(rule, levelNames[config.getEnforcementlevel()]);
    });
    keepCollectingInputs(rules);
    return request;
  };
}

/** Makes a refusal an advisory, and tells the command that a deployment would have stopped. */
function passOn(diagnostic: AnalyzeDiagnostic): void {
  if (diagnostic.getEnforcementlevel() !== EnforcementLevel.MANDATORY) return;
  diagnostic.setEnforcementlevel(EnforcementLevel.ADVISORY);
  // The SDK puts the description of the rule into the first line.
  const [, violation = ""] = diagnostic.getMessage().split("\n");
  const [subject] = violation.split(": ");
  reportFact({ finding: `${diagnostic.getPolicyname()}: ${subject}` });
}

/**
 * No rule stops a repair or an upgrade. This changes the pack's responses to the engine, because only they have the
 * findings of all rules with their final level: `--policy-pack-config` overrides the levels that the pack declares.
 */
export function letRepairsGoOn(): void {
  if (!goesOnAfterFindings()) return;
  for (const method of [AnalyzerService.analyze, AnalyzerService.analyzeStack]) {
    const serialize = method.responseSerialize;
    method.responseSerialize = (response) => {
      response.getDiagnosticsList().forEach(passOn);
      return serialize(response);
    };
  }
}
