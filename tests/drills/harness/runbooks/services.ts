import { stepOf } from "./page";

/*
 * The commands that the drills of single services run; the drills set the variables in them. Most are
 * steps of the runbooks. The others do what an operator, Talos or the kubelet does in the cluster.
 */

/** Functions that replace those of the runbooks, or programs that need more options here. */
const functions = {
  sql: 'sql() { mariadb --no-defaults -N --user=root --socket="$SOCKET" powerdns; }',
  oldSql: 'old_sql() { mariadb --no-defaults -N --user=root --host="$OLD_DATABASE" powerdns; }',
  dig: 'dig() { command dig -p "$PORT" +time=60 "$@"; }',
  pdnsutil: 'pdnsutil() { command pdnsutil --config-dir="$CONFIG" "$@"; }',
};

const etcd = (step: string): string => stepOf(`etcd#${step}`);
export const etcdRestore = {
  fetch: etcd("download"),
  open: etcd("decrypt"),
  raise: etcd("raise-revision"),
  /** As Talos does with the snapshot that `talosctl bootstrap` sends. */
  begin: `etcdutl snapshot restore "$WORK/raised/member/snap/db" --skip-hash-check \
    --name "$MEMBER" --initial-cluster "$CLUSTER" \
    --initial-advertise-peer-urls "$PEER_URL" --data-dir "$DATA"`,
};

export const talosRestore = {
  reset: stepOf("talos#reset"),
  bootstrap: stepOf("talos#bootstrap"),
};

export const stateRestore = {
  list: 'node "$START" cli/main.ts state backups --remote "$REMOTE"',
  restore:
    'node "$START" cli/main.ts state restore --stack prod --identity "$IDENTITY" --at "$TIME" --remote "$REMOTE"',
  check: "pulumi preview --stack prod --non-interactive --expect-no-changes",
  stackFileByHand: stepOf("state#stack-file-by-hand"),
  stateByHand: stepOf("state#state-by-hand"),
};

const dns = (step: string): string =>
  [...Object.values(functions), 'cd "$WORK"', stepOf(`dns#${step}`)].join("\n");
export const dnsMigration = {
  deletePlaceholder: dns("delete-placeholder"),
  dump: dns("dump"),
  load: dns("load"),
  settle: dns("set-native"),
  count: dns("count"),
  questions: dns("questions"),
  compare: dns("compare"),
};
export const zoneMove = { list: dns("list-zone") };

const startGalera = 'exec mariadbd --defaults-file="$MEMBER/my.cnf"';
const galera = (step: string): string =>
  `sql() { mariadb --no-defaults -N --user=root --socket="$MEMBER/socket"; }
${stepOf(`galera#${step}`)}`;
/** All Galera nodes are down: what mariadb-operator does. */
export const galeraFullStop = {
  position: `
    mariadbd --defaults-file="$MEMBER/my.cnf" --wsrep-recover --log-error="$MEMBER/recovery.log" ||
      { tail -n 40 "$MEMBER/recovery.log" >&2; exit 1; }
    sed -n 's/.*WSREP: Recovered position: //p' "$MEMBER/recovery.log" | tail -n 1`,
  choose: `sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$MEMBER/data/grastate.dat"`,
  /** The cluster keeps its UUID, so the others need only the writes that they missed. */
  bootstrap: `${startGalera} --wsrep-new-cluster --wsrep-start-position="$POSITION"`,
  join: `${startGalera} --wsrep-start-position="$POSITION"`,
};
/** One or two Galera nodes have lost their disks. */
export const galeraNodeLost = {
  discard: 'rm -rf "$MEMBER/data"',
  refill: startGalera,
  look: galera("status"),
  decide: galera("continue-alone"),
};
/** The steps that need mariadb-operator. */
export const galeraOperator = {
  suspend: stepOf("mariadb-operator#suspend"),
  positions: stepOf("mariadb-operator#positions"),
  bootstrap: stepOf("mariadb-operator#bootstrap"),
  resume: stepOf("mariadb-operator#resume"),
  deleteVolume: stepOf("mariadb-operator#delete-volume"),
};
export const galeraDump = { download: galera("download"), load: galera("load") };
/** All disks are lost: what mariadb-operator does with a backup of release 0.3.0. */
export const galeraRestore = {
  backUp: `mariadb-backup --defaults-file="$MEMBER/my.cnf" --backup --galera-info \
    --socket="$MEMBER/socket" --user=root --password="$MYSQL_PWD" --target-dir="$BACKUP"`,
  prepare: 'mariadb-backup --prepare --target-dir="$BACKUP"',
  copyBack: `rm -rf "$MEMBER/data"
    mariadb-backup --copy-back --datadir="$MEMBER/data" --target-dir="$BACKUP"`,
  bootstrap: `${startGalera} --wsrep-new-cluster`,
};

/** Commands for Vault instead of OpenBao, as the runbooks describe it. */
export const forHashiCorpVault = (commands: string): string =>
  commands
    .replaceAll(/\b(open)?bao\b/g, "vault")
    .replaceAll("BAO_", "VAULT_")
    .replaceAll("operator rotate-keys", "operator rekey");
const vault = (step: string, kubectl = ""): string =>
  [kubectl, 'cd "$WORK"', stepOf(`vault#${step}`)].join("\n");
export const vaultRoot = {
  logIn: `${vault("log-in", 'kubectl() { cat "$JWT"; }')}\necho "$BAO_TOKEN"`,
  recoveryKey: vault("read-recovery-key"),
  rotateRecoveryKey: vault("rotate-recovery-key"),
  makeRoot: vault("generate-root"),
  giveUp: vault("revoke-root"),
};
/** As with `bao operator init` and `bao operator unseal`, without PGP keys and without a terminal. */
export const vaultUnseal = {
  initialize: 'bao operator init -key-shares=5 -key-threshold=3 -format=json >"$WORK/init.json"',
  unseal: 'bao write sys/unseal key=- <"$WORK/share" >/dev/null',
  keep: 'cat <"$WORK/init.json" >"$MEMORY/result.json"',
};
export const vaultUnsealKey = { rotate: vault("rotate-transit-key") };
export const vaultMove = { copy: vault("copy-entries") };
export const vaultRestore = {
  restore: vault("restore"),
  /** Prints the arguments of kubectl. */
  restart: vault("restart-all", 'kubectl() { echo "$*"; }'),
};
export const vaultPodLost = {
  discard: 'rm -rf "$DATA" && mkdir -m 700 "$DATA"',
  look: vault("peers"),
  decide: vault("only-peer", 'kubectl() { cat >"$DATA/raft/peers.json"; }'),
};
export const vaultLeak = {
  change: vault("replace-secret"),
  destroy: vault("destroy-version"),
  revokeLogins: vault("revoke-logins"),
};

const apiKey = (step: string): string => `cd "$WORK"\n${stepOf(`api-keys#${step}`)}`;
export const apiKeys = {
  add: apiKey("add"),
  hash: apiKey("hash"),
  storeBoth: apiKey("store-both"),
  storeNew: apiKey("store-new"),
  revoke: apiKey("revoke"),
  rotateDefault: `sleep() { command sleep "$PAUSE"; }\n${apiKey("rotate-default")}`,
  synchronize: apiKey("synchronize"),
  checkSecret: stepOf("api-keys#check-secret"),
  checkKey: apiKey("check-key").replace("https://ai.example.org", '"$PROXY"'),
};
