import { databaseImageOf, officialFamilyOf } from "./databaseImages";

/* What the name of an image tells about it. The checks use it for warnings only. */

interface WithImage {
  readonly image: string;
}

const named =
  (pattern: RegExp) =>
  ({ image }: WithImage): boolean =>
    pattern.test(image.replace(/(:[^/]*)?(@.*)?$/, ""));

/** The official image, and those that are built from it. Bitnami's has other paths. */
export const isPostgres = ({ image }: WithImage): boolean => officialFamilyOf(image) === "postgres";
export const isRedis = ({ image }: WithImage): boolean => officialFamilyOf(image) === "redis";
export const isDatabase = ({ image }: WithImage): boolean =>
  databaseImageOf(image)?.family !== undefined;
export const isVpnClient = named(/(^|\/)(gluetun|wireguard|wg-easy|openvpn-client|nordlynx)$/);
/** The others can also be servers. */
export const isOutboundVpn = named(/(^|\/)(gluetun|openvpn-client|nordlynx)$/);
export const isMinecraft = named(/(^|\/)itzg\/minecraft-server$/);

/** Its init system, s6, starts as root and then becomes the user `PUID`. */
export const startsWithS6 = named(/(^|\/)(linuxserver|hotio)\/[^/]+$/);
