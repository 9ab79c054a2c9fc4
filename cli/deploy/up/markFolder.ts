import { messageOf } from "../../../base/messageOf";
import { claimFolder, ownMarker } from "../../stack/bucket/owner";
import type { UpContext } from "./context";

/** The next run tries again, and the doctor reports a bucket that does not answer. */
export async function markFolder(context: UpContext, markerOf = ownMarker): Promise<void> {
  await claimFolder(context, markerOf).catch((error: unknown) => {
    context.progress.say(
      `warning: the folder of hybrid:backup is not marked as this cluster's: ${messageOf(error)}`,
    );
  });
}
