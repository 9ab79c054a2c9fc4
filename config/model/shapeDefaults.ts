import { valueAt } from "../../base/values";
import type { CoreSettings } from "../sections/settings";
import { hasSite } from "./nodes/topology";

/**
 * Without the internet, a node that reboots finds no KubeSpan peers. In one LAN it can reach them without the
 * tunnel.
 */
export function withShapeDefaults(core: CoreSettings, written: unknown): CoreSettings {
  const isSet = valueAt(written, "cluster", "allowDownPeerBypass") !== undefined;
  if (isSet || hasSite(core, "vps")) return core;
  return { ...core, cluster: { ...core.cluster, allowDownPeerBypass: true } };
}
