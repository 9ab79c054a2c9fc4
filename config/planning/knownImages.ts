/* What the name of an image tells about it. The checks use it for warnings only. */

const named =
  (pattern: RegExp) =>
  ({ image }: { readonly image: string }): boolean =>
    pattern.test(image.replace(/(:[^/]*)?(@.*)?$/, ""));

/** The official image, and those that are built from it. Bitnami's has other paths. */
export const isPostgres = named(/(^|(?<!bitnami\w*)\/)(postgres|postgis|pgvector|timescaledb)$/);
export const isRedis = named(/(^|(?<!bitnami\w*)\/)(redis|valkey|keydb)$/);
export const isDatabase = named(
  /(^|\/)(postgres|postgresql|postgis|pgvector|timescaledb|mysql|mariadb|mongo|redis|valkey)$/,
);
export const isVpnClient = named(/(^|\/)(gluetun|wireguard|wg-easy|openvpn-client|nordlynx)$/);
/** The others can also be servers. */
export const isOutboundVpn = named(/(^|\/)(gluetun|openvpn-client|nordlynx)$/);
export const isMinecraft = named(/(^|\/)itzg\/minecraft-server$/);

/** Its init system, s6, starts as root and then becomes the user `PUID`. */
export const startsWithS6 = named(/(^|\/)(linuxserver|hotio)\/[^/]+$/);
