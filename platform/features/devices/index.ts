// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { checkDevices } from "./check";
import { extendApp, planDevices } from "./plan";
import { appKeys, type DeviceKeys, type Devices, devicesSchema, namespace } from "./schema";

/** generic-device-plugin, which gives graphics and serial USB sticks to unprivileged pods. */
export const devices: Feature<Devices, DeviceKeys> = {
  title: "Devices",
  schema: devicesSchema,
  example: "{}\n",
  charts: [],
  privileges: { namespaces: [namespace], privileged: [`${namespace}/${namespace}`] },
  appKeys,
  changes: {
    devices: { kind: "in place" },
    "apps[].graphics": {
      kind: "in place",
      note: "Jellyfin keeps VA-API selected if you remove the key, and deselects it with `false`.",
    },
    "apps[].usb": { kind: "in place" },
  },
  check: lazy(() => checkDevices),
  plan: lazy(() => planDevices),
  extendApp: lazy(() => extendApp),
};
