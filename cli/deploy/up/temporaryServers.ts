import { FixableError } from "../../../base/fixableError";
import { numberAt, objectsAt } from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { NotYet } from "../../base/wait";
import type { StackContext } from "../../stack/context";
import type { Hetzner } from "../../stack/vendors/hetzner";

/** A server that costs money may still exist. The message must reach the owner, also after Ctrl-C. */
export class LeftoverError extends FixableError {}

/** Hetzner locks a server during an action. The longest one is the creation of the snapshot. */
const lockedMinutes = 20;

/** The ids of the first 25 objects that match a query. */
export async function idsOf(
  project: Hetzner,
  kind: "images" | "servers" | "ssh_keys",
  query: Readonly<Record<string, string>>,
): Promise<readonly number[]> {
  const list = await project.request("GET", `${kind}?${new URLSearchParams(query).toString()}`);
  return objectsAt(list, kind).map((object) => numberAt(object, "id"));
}

/** The uploader gives this label to its server and its SSH key. It marks the uploads of one cluster. */
export const uploadLabel = (cluster: string): string => `hybrid-upload=${cluster}`;

/**
 * Deletes the servers and SSH keys that uploads for a cluster have left. The uploader removes nothing after a
 * signal, and its own `cleanup` would also delete the servers of other uploads.
 *
 * @throws LeftoverError
 */
export async function removeTemporaryServers(
  { settings, progress, wait }: Pick<StackContext, "settings" | "progress" | "wait">,
  project: Hetzner,
): Promise<void> {
  const labels = `apricote.de/created-by=hcloud-upload-image,${uploadLabel(settings.cluster.name)}`;
  const remove = async (kind: "servers" | "ssh_keys"): Promise<number> => {
    const ids = await idsOf(project, kind, { label_selector: labels });
    for (const id of ids) {
      await project.request("DELETE", `${kind}/${id}`, {
        accepted: ["conflict", "locked", "not_found"],
      });
    }
    return ids.length;
  };
  try {
    if ((await remove("servers")) > 0) {
      progress.say("deleting the temporary server of the Talos snapshot …");
      await wait.until(async () => (await remove("servers")) === 0 || new NotYet("it is locked"), {
        what: "its deletion",
        seconds: lockedMinutes * 60,
        pollSeconds: 3,
        signal: null,
      });
    }
    await remove("ssh_keys");
  } catch (error) {
    throw new LeftoverError(
      `a temporary server may still exist at Hetzner, and costs money: ${messageOf(error)}`,
      "run 'hybrid up' again, or delete the server hcloud-upload-image-… in the Hetzner Console",
    );
  }
}
