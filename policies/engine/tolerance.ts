import type { ResourceValidationArgs } from "@pulumi/policy";
import type { StateResource } from "../../config/base/pulumi/state";
import { isRecord } from "../../config/base/values";
import { isRepair } from "../../config/base/pulumi/repairRun";
import { upgradeVariable } from "../../config/deployed/state/upgradeRun";
import { storedResource } from "../read/volumes/storedResource";
import { currentStack } from "./currentStack";
import { isAsset, isSecret, rawInputsOf } from "./rawInputs";

/* What an earlier release did not see stops only the deployment that would create it. */

/** Why this run must not fail for such a finding; undefined for an ordinary preview. */
export function reasonToGoOn(): string | undefined {
  if (isRepair() || upgradeVariable in process.env) return "this command must not stop for it";
  return currentStack().isUpdate ? "the update has ended" : undefined;
}

const states = new WeakMap<object, readonly StateResource[] | undefined>();

/** Exports the state once. Undefined if that fails. */
export function deployedState(): readonly StateResource[] | undefined {
  const stack = currentStack();
  if (!states.has(stack)) states.set(stack, stack.deployed());
  return states.get(stack);
}

const stateAt = (urn: string): StateResource | undefined =>
  deployedState()?.find((resource) => resource.urn === urn);

/** A resource as it is deployed, in the form in which the rules read it. Undefined if the state does not show it. */
export function deployedResource(urn: string): ResourceValidationArgs | undefined {
  const deployed = stateAt(urn);
  return deployed && storedResource(urn, deployed);
}

/** The inputs that decide on pods, volumes, nodes and prices. */
const decisiveInputs = [
  ["spec", "chart", "version", "values", "valueYamlFiles", "configPatches"],
  ["serverType", "loadBalancerType", "location", "datacenter", "networkZone"],
].flat();

/** The state has secrets only encrypted, so they count as unchanged. */
function isSame(now: unknown, deployed: unknown): boolean {
  if (isSecret(now) || isSecret(deployed)) return isSecret(now) === isSecret(deployed);
  if (isAsset(now) && isAsset(deployed)) return now["hash"] === deployed["hash"];
  if (Array.isArray(now) && Array.isArray(deployed)) {
    if (now.length !== deployed.length) return false;
    return now.every((item, index) => isSame(item, deployed[index]));
  }
  if (!isRecord(now) || !isRecord(deployed)) return (now ?? "") === (deployed ?? "");
  return Object.keys({ ...now, ...deployed }).every((key) => isSame(now[key], deployed[key]));
}

/** False for a component, whose objects are in the state in its place. */
export function isDeployedUnchanged(urn: string): boolean {
  const deployed = stateAt(urn);
  if (deployed?.custom !== true) return false;
  const now = rawInputsOf(urn);
  return decisiveInputs.every((key) => isSame(now[key], deployed.inputs?.[key]));
}
