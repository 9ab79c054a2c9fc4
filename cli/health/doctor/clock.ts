import { messageOf } from "../../../base/messageOf";
import { hasSite, hasVendor } from "../../../config/model/nodes/topology";
import { backupJobs } from "../../backups/jobs";
import { curlCommand, sendRequest } from "../../base/http/request";
import { type Check, type CheckContext, type Finding, ok, problem, unknown } from "../checks/check";

/** New certificates are valid from the second of their creation, and S3 rejects requests with an old time. */
const maximumSkewSeconds = 30;

async function checkClock(address: string): Promise<Finding> {
  const { host } = new URL(address);
  const curl = curlCommand(address);
  try {
    // A wrong clock can invalidate a good certificate. The request contains no secret.
    const { skewSeconds } = await sendRequest(address, { insecure: true });
    if (skewSeconds === undefined) return unknown(host, "sent no Date header", curl);
    const direction = skewSeconds < 0 ? "behind" : "ahead of";
    const seen = `${Math.abs(skewSeconds).toFixed(0)} s ${direction} this machine`;
    if (Math.abs(skewSeconds) <= maximumSkewSeconds) return ok(host, seen);
    const fix = "timedatectl set-ntp true. If only this server differs, correct its clock";
    return problem(host, seen, fix);
  } catch (error) {
    return unknown(host, messageOf(error), curl);
  }
}

const addresses = ({ hetzner, settings }: CheckContext): ReadonlySet<string> =>
  new Set([
    ...(hasSite(settings, "vps") ? [`${hetzner.endpoint}/servers`] : []),
    ...(hasVendor(settings, "proxmox") ? [settings.sites.home.proxmox.endpoint] : []),
    ...backupJobs(settings).map((job) => job.settings.endpoint),
  ]);

/** Checks that the clocks of this machine and of the APIs differ by at most 30 seconds. */
export const clock: Check = {
  name: "clock",
  run: (context) => Promise.all([...addresses(context)].map(checkClock)),
};
