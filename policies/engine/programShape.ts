import type { Policies, PolicyPackConfig, ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { isRecord, valueAt } from "../../base/values";
import type { PatchedField } from "../../config/model/nodes/ownedFields";
import { currentStack, setCurrentStack } from "./currentStack";
import { enableFeatures } from "./enabledFeatures";
import { rulesConfiguration } from "./stackConfiguration";
import { known } from "./unknown";

/* A HybridCluster whose settings are in code has the sections that the rules need among its inputs. */

let ofProgram: PolicyPackConfig = {};

/** The cluster registers before its nodes, and before everything that uses its provider. */
export function noteShape({ type, props }: ResourceValidationArgs): void {
  if (type === resourceType.stack) ofProgram = {};
  if (type !== resourceType.hybridCluster) return;
  const shape = known(() => valueAt(props, "shape"))?.value;
  if (!isRecord(shape)) return;
  // Settings are plain values, so a preview knows them.
  const sections = Object.entries({ ...shape, cluster: valueAt(props, "cluster") });
  ofProgram = rulesConfiguration(
    Object.fromEntries(sections.map(([key, value]) => [`hybrid:${key}`, JSON.stringify(value)])),
  );
  setCurrentStack({
    ...currentStack(),
    isInCode: true,
    statedNodes: shape["nodes"],
    patchedFields: () => (shape["patchedFields"] ?? []) as readonly PatchedField[],
  });
  enableFeatures(isRecord(shape["features"]) ? shape["features"] : {});
}

/** The settings of a rule that follow from that cluster. */
export const settingsOfShape = (rule: string): object => (ofProgram[rule] ?? {}) as object;

/** The engine would fill in the defaults of a schema, and they would override those settings. */
export const withoutDefaults = (rules: Policies): Policies =>
  rules.map((rule) => {
    const properties = Object.entries(rule.configSchema?.properties ?? {}).map(
      ([name, { default: _default, ...schema }]) => [name, schema] as const,
    );
    return { ...rule, configSchema: { properties: Object.fromEntries(properties) } };
  });
