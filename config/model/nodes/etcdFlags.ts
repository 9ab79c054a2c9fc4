import { splitWords } from "../../../base/splitWords";
import { minorOf } from "../../../base/versions";

/* From `argsForControlPlane` of Talos, and the flag sets of etcd 3.6.18 and 3.7.5. */

const alwaysReserved = splitWords(`
  name auto-tls peer-auto-tls data-dir listen-peer-urls listen-client-urls client-cert-auth cert-file
  key-file trusted-ca-file peer-client-cert-auth peer-cert-file peer-key-file peer-trusted-ca-file
`);

/** The flags that Talos sets, by its minor version. With one of them in `extraArgs`, it does not start etcd. */
const reservedFlags: Readonly<Record<string, readonly string[]>> = {
  "1.13": splitWords(`
    experimental-initial-corrupt-check experimental-watch-progress-notify-interval
    experimental-compact-hash-check-enabled
  `),
  "1.14": splitWords(
    "listen-client-http-urls feature-gates watch-progress-notify-interval tls-min-version",
  ),
};

/** Talos sets these unless `extraArgs` has them. */
const defaultedFlags = splitWords(
  "initial-cluster initial-cluster-state advertise-client-urls initial-advertise-peer-urls",
);

const flags = splitWords(`
  advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls
  backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost
  bootstrap-defrag-threshold-megabytes cert-file cipher-suites client-cert-allowed-hostname
  client-cert-auth client-cert-file client-crl-file client-key-file compact-hash-check-time
  compaction-batch-limit compaction-sleep-interval config-file corrupt-check-time cors data-dir
  discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints discovery-fallback
  discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time
  discovery-keepalive-timeout discovery-key discovery-password discovery-request-timeout discovery-srv
  discovery-srv-name discovery-token discovery-user distributed-tracing-address
  distributed-tracing-instance-id distributed-tracing-sampling-rate distributed-tracing-service-name
  downgrade-check-time election-timeout enable-distributed-tracing enable-grpc-gateway
  enable-log-rotation enable-pprof feature-gates force-new-cluster grpc-keepalive-interval
  grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval host-whitelist
  initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
  initial-election-tick-advance key-file listen-client-http-urls listen-client-urls listen-metrics-urls
  listen-peer-urls log-format log-level log-outputs log-rotation-config-json logger
  max-concurrent-streams max-learners max-request-bytes max-snapshots max-txn-ops max-wals memory-mlock
  metrics name peer-auto-tls peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file
  peer-client-cert-auth peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file
  peer-skip-client-san-verification peer-trusted-ca-file pre-vote quota-backend-bytes raft-read-timeout
  raft-write-timeout self-signed-cert-validity snapshot-catchup-entries snapshot-count
  socket-reuse-address socket-reuse-port strict-reconfig-check tls-max-version tls-min-version
  trusted-ca-file unsafe-no-fsync v2-deprecation wal-dir warning-apply-duration
  warning-unary-request-duration watch-progress-notify-interval
`);

/** etcd 3.7, which Talos 1.14 runs, no longer has these. */
const removedFlags = splitWords(`
  discovery discovery-proxy experimental-bootstrap-defrag-threshold-megabytes
  experimental-compact-hash-check-enabled experimental-compact-hash-check-time
  experimental-compaction-batch-limit experimental-compaction-sleep-interval
  experimental-corrupt-check-time experimental-distributed-tracing-address
  experimental-distributed-tracing-instance-id experimental-distributed-tracing-sampling-rate
  experimental-distributed-tracing-service-name experimental-downgrade-check-time
  experimental-enable-distributed-tracing experimental-enable-lease-checkpoint
  experimental-enable-lease-checkpoint-persist experimental-initial-corrupt-check
  experimental-memory-mlock experimental-peer-skip-client-san-verification
  experimental-snapshot-catchup-entries experimental-stop-grpc-service-on-defrag
  experimental-txn-mode-write-with-shared-buffer experimental-warning-apply-duration
  experimental-warning-unary-request-duration experimental-watch-progress-notify-interval
`);

/** Whether Talos can give etcd this flag without an entry in `extraArgs`. */
export const isFlagOfTalos = (flag: string): boolean =>
  [alwaysReserved, defaultedFlags, ...Object.values(reservedFlags)].flat().includes(flag);

/** The flags of the etcd of any supported Talos. */
export const etcdFlags: readonly string[] = [...flags, ...removedFlags];

/**
 * Why etcd does not start with this flag in `extraArgs`; undefined if no reason is known.
 *
 * @param talosVersion empty for any supported one
 */
export function flagObstacle(flag: string, talosVersion: string): string | undefined {
  const minor = minorOf(talosVersion);
  if ([...alwaysReserved, ...(reservedFlags[minor] ?? [])].includes(flag))
    return "Talos sets this flag itself";
  if (minor === "1.14" && removedFlags.includes(flag))
    return "the etcd of Talos 1.14 no longer has this flag";
  return undefined;
}
