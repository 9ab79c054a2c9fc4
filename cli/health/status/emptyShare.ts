import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { emptySharesOf } from "../../../platform/apps/model/shareChecks";
import { exportsOf, placeOf } from "../../../config/model/storage/shares";
import { savedClaimName } from "../../../config/model/storage/sharedVolume";
import { namespaceOf } from "../../stack/cluster/objects";
import type { StatusContext } from "./context";
import type { Cause } from "./placementCause";

/** Of a pod that refuses to start on a share without its files. */
export function emptyShareCause({ settings }: StatusContext, pod: Pod): Cause | undefined {
  const [claim] = emptySharesOf(pod);
  if (claim === undefined) return undefined;
  const share = exportsOf(settings).find((candidate) => savedClaimName(candidate) === claim);
  return {
    kind: "volume",
    cause: `${share ? `the share ${placeOf(share)}` : "its share"} lacks its files, so it does not start`,
    next: `mount the disk of the share, or if that is lost, run 'hybrid restore'. To start without these files: hybrid app restart ${namespaceOf(pod)} --empty-share`,
  };
}
