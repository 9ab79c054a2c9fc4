import { isPluginName, plugins } from "../../catalog/plugins";
import { isOlder } from "../../base/versions";
import { type ProviderModel, VendorError } from "./model";
import { childrenOf } from "./tables/table";
import { isProperties, type Properties, revealAll } from "./values";

/* The faults of the Terraform bridge inside an official plugin. No preview, `check` or `diff` shows them. */

/** The first bridge that stores a `timeouts` with an unset member. A program that sends such a value needs it to deploy a node. */
export const bridgeWithPartialTimeouts = "3.135.0";

/** The setting of a world whose Talos plugin has another bridge than the pinned one. */
export const talosBridgeSetting = "talos.bridge";

/**
 * The bridge's check after each creation, update and refresh. The vendor has then made the change.
 *
 * @throws VendorError if the bridge cannot store these outputs
 */
export function checkRawState(provider: ProviderModel, type: string, outputs: Properties): void {
  const { name, bridge = isPluginName(name) ? plugins[name].bridge : undefined } = provider;
  if (bridge === undefined || !isOlder(bridge, bridgeWithPartialTimeouts)) return;
  const behavior = provider.resource(type)?.behavior;
  const { timeouts } = revealAll(outputs);
  if (behavior === undefined || !isProperties(timeouts)) return;
  if (childrenOf(behavior, "timeouts").some(([key]) => (timeouts[key] ?? null) === null)) {
    throw new VendorError(
      "recovered raw state does not byte-for-byte match the original raw state",
    );
  }
}
