import type { Settings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { extensionsOf, gvisorExtension } from "../../talosNode/machineConfig/schematic";

/** The RuntimeClass of gVisor; undefined if no node has its extension. */
export function gvisorRuntime(settings: Settings) {
  const { nodes } = settings;
  const capable = nodes.filter((node) => extensionsOf(settings, node).includes(gvisorExtension));
  if (capable[0] === undefined) return undefined;
  return {
    metadata: { name: "gvisor" },
    handler: "runsc",
    // Extensions are set by site. Talos' own label has the version as its value, which no selector can leave open.
    ...(capable.length < nodes.length && { scheduling: { nodeSelector: onSite(capable[0].site) } }),
  };
}
