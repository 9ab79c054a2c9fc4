import { findNamed, isDeleted, nodeNameOf } from "../../cli/stack/cluster/objects";
import { type Json, textAt, valueAt } from "../../base/json";
import { csiDriver } from "../../simulation/csiDrivers";
import type { Store } from "../../simulation/store";
import { orRefusal, VendorError } from "../../simulation/vendorError";
import { referenceTo } from "./apiObject";
import type { Controller } from "./controllers";

/** Like the external attacher of each driver, it never checks an attachment that has once succeeded. */
export const attacher = (world: Store): Controller => ({
  name: "attachers (simulated)",
  reconcile: async (client) => {
    const volumes = await client.list("v1", "PersistentVolume");
    for (const attachment of await client.list("storage.k8s.io/v1", "VolumeAttachment")) {
      if (valueAt(attachment, "status", "attached") === true && !isDeleted(attachment)) continue;
      const driver = csiDriver(world, textAt(attachment, "spec", "attacher"));
      if (driver === undefined) continue;
      const volume = findNamed(
        volumes,
        textAt(attachment, "spec", "source", "persistentVolumeName"),
      );
      const [handle, node] = [
        textAt(volume, "spec", "csi", "volumeHandle"),
        nodeNameOf(attachment),
      ];
      const report = (status: Json) => client.patch(referenceTo(attachment), { status }, "status");
      if (isDeleted(attachment)) {
        driver.detach(handle, node);
        await client.patch(referenceTo(attachment), { metadata: { finalizers: null } });
      } else if ("finalizers" in attachment.metadata) {
        const result = orRefusal(() => driver.attach(handle, node));
        if (!(result instanceof VendorError))
          await report({ attached: true, attachmentMetadata: result, attachError: null });
        else if (textAt(attachment, "status", "attachError", "message") !== result.message)
          await report({ attachError: { message: result.message } });
      } else {
        const metadata = { finalizers: ["external-attacher/lab"] };
        await client.patch(referenceTo(attachment), { metadata });
      }
    }
  },
});
