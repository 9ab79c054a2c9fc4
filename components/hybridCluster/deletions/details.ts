import { type JsonObject, textAt } from "../../../base/json";
import { exportedResources } from "../../../base/pulumi/stackState";
import { warn } from "../../../config/problems/wording";
import { dueChanges } from "../../../migrations/steps";
import { warnOfDueSteps } from "../../shared/run/migration";
import { engineArguments, scopeOf } from "./engineScope";
import { type Deployed, type Details, isKey } from "./findings";

/** Without the options of the state, only keys count as protected. */
function assumedResources(state: JsonObject): readonly Deployed[] {
  void warn(
    "'pulumi stack export' fails in the program, so removed components are not checked before the deletions. Fix: set PULUMI_BACKEND_URL in its process (docs/pulumi/components.md#automation-api)",
  );
  return Object.keys(state).map((urn) => ({
    urn,
    type: textAt(state[urn], "type"),
    protect: isKey(urn),
  }));
}

/** Asks the CLI and reads its command line. @param state type and outputs of each resource, by URN */
export function detailsOf(state: JsonObject): Details {
  const exported = exportedResources() as readonly Deployed[] | undefined;
  const all = exported ?? assumedResources(state);
  warnOfDueSteps();
  // A preview judges as if the steps had run. Assumed resources have no options.
  const changes = dueChanges(exported ?? []);
  const current = all
    .filter((resource) => !("delete" in resource))
    .map((resource) => ({ ...resource, ...changes.get(resource.urn) }));
  return {
    ...scopeOf(engineArguments(), process.env, all),
    resources: new Map(current.map((resource) => [resource.urn, resource])),
  };
}
