import { parseState } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";

/** The export of a stack after its first deployment. */
export function newState(time: Date): string {
  const root = { urn: "root", type: resourceType.stack, created: time, modified: time };
  return JSON.stringify({ version: 3, deployment: { manifest: { time }, resources: [root] } });
}

/** The export after `pulumi up`, which keeps the times of the root resource. The drill `state` shows that with the engine. */
export function deployed(text: string, time: Date, change: string | number): string {
  const [root] = parseState(text).deployment.resources;
  const resources = [root, { urn: `urn:${change}`, type: "a" }];
  return JSON.stringify({ version: 3, deployment: { manifest: { time }, resources } });
}
