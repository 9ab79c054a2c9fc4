/** `wsrep_cluster_status` of a Galera node that has left its cluster and does not rejoin by itself. */
export const disconnectedStatus = "Disconnected";

/**
 * Liveness probe of a Galera node. It fails only if the node has left the cluster for good.
 *
 * A node without quorum stays alive: it still answers reads of its name server, and no other node would
 * accept it after a restart. A rejected login also counts as alive, because the pod keeps the root
 * password of its start.
 */
export const livenessCommand = [
  "bash",
  "-c",
  `! MYSQL_PWD="$MARIADB_ROOT_PASSWORD" mariadb --user=root --batch --skip-column-names \\
  --execute="SHOW STATUS LIKE 'wsrep_cluster_status'" | grep --quiet ${disconnectedStatus}`,
] as const;
