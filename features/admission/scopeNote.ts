import { textAt } from "../../config/base/json";
import type { ReadState } from "../../config/base/pulumi/cli";
import { clusterAge } from "../../config/deployed/state/clusterAge";
import { featureType } from "../../config/deployed/state/features";
import type { Admission } from "./schema";
import { optIn, warningSuffix } from "./scope";

const effect = "in 'default' and the other reserved namespaces that the platform does not use";
const page = "docs/features/admission.md#a-cluster-from-070-or-earlier";

/** Tells the owner of an older cluster how to opt in. Only the run that starts the warnings has this note. */
export function scopeNote(own: Admission, readState: ReadState): string | undefined {
  if (own.reservedNamespaces !== undefined) return undefined;
  const resources = readState();
  const age = clusterAge(resources);
  if (age === "unknown") {
    return `hybrid:admission.reservedNamespaces: is not set, and 'pulumi stack export' failed, so admission only warns ${effect}. Fix: set ${optIn}, or 'warn'`;
  }
  const warnsAlready = resources
    ?.map((resource) => textAt(resource, "urn"))
    .some((urn) => urn.includes(`${featureType("admission")}$`) && urn.endsWith(warningSuffix));
  if (age === "new" || warnsAlready) return undefined;
  const ofGatekeeper = own.gatekeeper ? " Gatekeeper reports violations there in its audit." : "";
  return `hybrid:admission: this cluster began with release 0.7.0 or earlier, so admission only warns ${effect}.${ofGatekeeper} Fix: read ${page}, and set ${optIn}`;
}
