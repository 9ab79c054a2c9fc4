import { textOrEmpty } from "../../../base/values";
import { appKeys, type DeviceKeys } from "../../../platform/features/devices/schema";
import type { AppDraft } from "./draft";
import { asList, textIn } from "./service";

/** The keys `graphics` and `usb`, for the `devices` of the main service. */
export function devicesOf(draft: AppDraft): DeviceKeys {
  const { main } = draft.pod;
  const keys = { graphics: undefined as true | undefined, usb: [] as string[] };
  for (const entry of asList(main.written["devices"])) {
    const text = textOrEmpty(entry) || `${textIn(entry, "source")}:${textIn(entry, "target")}`;
    const [source = "", target = ""] = text.split(/:(?=\/|[rwm]*$)/);
    if (/^\/dev\/dri(\/|\/renderD128)?$/.test(source)) {
      keys.graphics = true;
    } else if (appKeys.usb.safeParse([source]).success) {
      keys.usb.push(source);
      if (target.startsWith("/") && target !== source)
        draft.note(main, "devices", `in its settings, replace ${target} by ${source}`);
    } else {
      draft.note(main, "devices", `${source}: ${otherDevice}`);
    }
  }
  return keys;
}

export const otherDevice =
  "set 'graphics' or 'usb' (docs/features/devices.md), or 'devices' with 'podSecurity: privileged'";
