import { z } from "zod";
import { spelt, texts } from "../../../config/sections/values/spellings";

export const namespace = "device-plugin";

/** With `*`, `?` or `[`, the plugin would read it as a pattern. */
const stick = spelt(
  z
    .string()
    .regex(
      /^\/dev\/serial\/by-id\/usb-[\w#+.:=@-]+$/,
      "the lasting name of a stick, such as '/dev/serial/by-id/usb-ITead_Sonoff-if00-port0' (docs/features/devices.md#usb-sticks)",
    ),
  // As `talosctl ls` prints it.
  texts(/^usb-\S+$/, (name) => `/dev/serial/by-id/${name}`),
);

export const appKeys = {
  graphics: z
    .boolean()
    .optional()
    .describe(
      "`true` gives it the Intel or AMD graphics of its node as `/dev/dri/renderD128`, without privileges. Applications can share them. Default: false.",
    ),
  usb: z
    .array(stick)
    .optional()
    .describe(
      "Serial USB sticks of its node, by their paths in `/dev/serial/by-id`. It gets them at these paths, without privileges.",
    ),
};

export type DeviceKeys = z.infer<z.ZodObject<typeof appKeys>>;

export const devicesSchema = z
  .strictObject({})
  .describe(
    "The device plugin for `graphics` and `usb` of applications, which switch it on (docs/features/devices.md).",
  );

export type Devices = z.infer<typeof devicesSchema>;
