import { messageOf } from "../../../base/messageOf";
import { hasVendor } from "../../../config/model/nodes/topology";
import { RestoreLease } from "../../backups/loss/lease";
import { hasMadeRoom, releaseRoom } from "../../backups/recovery/room";
import { extended, type StackContext } from "../../stack/context";

/**
 * Puts back the allowances that a killed restore has raised. It leaves those of a restore that holds its lease.
 *
 * @returns a task if they may still be raised
 */
export async function releaseLeftRoom(context: StackContext): Promise<readonly string[]> {
  const { settings, stack } = context;
  if (!hasVendor(settings, "hetzner")) return [];
  try {
    const cluster = (await context.administrator()).cluster.impatient;
    if (!(await hasMadeRoom(cluster))) return [];
    const lease = await RestoreLease.ofCluster(extended(context, { cluster }), stack);
    await releaseRoom({ cluster: lease.guarding(cluster), settings }).finally(() =>
      lease.release(),
    );
    return [];
  } catch (error) {
    return [
      `The allowances of volumes at Hetzner may be higher than stated: ${messageOf(error)}\n'hybrid up --stack ${stack}' puts them back`,
    ];
  }
}
