import { spreadCron } from "./schedule";
import type { Settings } from "../../../config/sections/settings";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import { placeOf } from "../../../config/model/storage/shares";
import { claimsJobName } from "../../../config/model/backups/volumeServers";
import { placementOf } from "../../../config/model/nodes/placement";

function startText(cron: string): string {
  const [, minute, hour] = /^(\d+) (\d+) \* \* \*$/.exec(cron) ?? [];
  if (minute === undefined || hour === undefined) return `at the next run of '${cron}' in UTC`;
  return `at the next ${hour.padStart(2, "0")}:${minute.padStart(2, "0")} UTC`;
}

/** For a plan that gives a share its backup. It has no size, so its upload can take days. */
export function firstUploadText(share: AnyShare, settings: Settings): string {
  const job = claimsJobName(placementOf(settings).bulkSite);
  const start = startText(spreadCron(settings.appBackups?.cron ?? "", job));
  return `share ${placeOf(share)}: its first upload begins ${start}, and sends all files that its backup covers. To leave it out, give it 'backup: false' (docs/applications/data.md#backups-of-shares)`;
}
