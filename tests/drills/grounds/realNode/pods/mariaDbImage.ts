import type { Image } from "../images";

/** Debian's MariaDB with Galera and its state transfers, under the name of the official image. */
export const mariaDbImage = (
  name: string,
  entryPoint: string,
  texts: Image["texts"] = {},
): Image => ({
  name,
  debian: [
    "mariadb-server",
    "mariadb-backup",
    "bash",
    "coreutils",
    "findutils",
    "grep",
    "sed",
    "procps",
  ],
  texts: {
    "/usr/local/bin/docker-entrypoint.sh": entryPoint,
    ...texts,
    "/etc/passwd": "root:x:0:0::/root:/bin/sh\nmysql:x:999:999::/var/lib/mysql:/bin/sh\n",
    "/etc/group": "root:x:0:\nmysql:x:999:\n",
  },
  links: { "/usr/bin/awk": "gawk", "/etc/mysql/my.cnf": "mariadb.cnf", "/run/mysqld": "/tmp" },
  entrypoint: ["docker-entrypoint.sh", "mariadbd"],
});
