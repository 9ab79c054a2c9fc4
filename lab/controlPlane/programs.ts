import type { Pki } from "./pki";
import type { Timing } from "./timing";

export const programNames = [
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
] as const;

export type ProgramName = (typeof programNames)[number];

/** Ports of 127.0.0.1. The other programs do not listen. */
export interface ControlPlanePorts {
  readonly api: number;
  readonly etcdClient: number;
  readonly etcdPeer: number;
}

export interface ProgramPlan {
  readonly pki: Pki;
  readonly ports: ControlPlanePorts;
  readonly timing: Timing;
  readonly etcdDirectory: string;
  readonly serviceCidr: string;
  readonly podCidr: string;
  readonly serviceAccountIssuer: string;
  /** They replace flags of the same name. */
  readonly apiServerFlags?: Flags | undefined;
}

export type Flags = Readonly<Record<string, string | number | boolean>>;

export const argumentsOf = (flags: Flags): readonly string[] =>
  Object.entries(flags).map(([name, value]) => `--${name}=${value}`);

/** Command lines close to those of a Talos control plane. */
export function programArguments(plan: ProgramPlan): Record<ProgramName, readonly string[]> {
  return {
    etcd: argumentsOf(etcd(plan)),
    "kube-apiserver": argumentsOf({ ...apiServer(plan), ...plan.apiServerFlags }),
    "kube-controller-manager": argumentsOf(controllerManager(plan)),
    "kube-scheduler": argumentsOf({
      kubeconfig: plan.pki.kubeconfig("scheduler"),
      "leader-elect": false,
      "secure-port": 0,
      ...clientRate,
    }),
  };
}

/** With the defaults of 20 and 50 requests a second, each start takes seconds longer. */
const clientRate = { "kube-api-qps": 500, "kube-api-burst": 1_000 };

function etcd({ pki, ports, etcdDirectory }: ProgramPlan): Flags {
  const clientUrl = `https://127.0.0.1:${ports.etcdClient}`;
  const peerUrl = `https://127.0.0.1:${ports.etcdPeer}`;
  return {
    name: "lab",
    "data-dir": etcdDirectory,
    // Writes must survive a crash of etcd, but not a power failure.
    "unsafe-no-fsync": true,
    // Half as many timer events. A single member needs no heartbeats.
    "heartbeat-interval": 200,
    // As Talos sets them.
    "experimental-initial-corrupt-check": true,
    "experimental-compact-hash-check-enabled": true,
    "experimental-watch-progress-notify-interval": "5s",
    "listen-client-urls": clientUrl,
    "advertise-client-urls": clientUrl,
    "listen-peer-urls": peerUrl,
    "initial-advertise-peer-urls": peerUrl,
    "initial-cluster": `lab=${peerUrl}`,
    "cert-file": pki.file("etcd-server.crt"),
    "key-file": pki.file("etcd-server.key"),
    "trusted-ca-file": pki.file("etcd-ca.crt"),
    "client-cert-auth": true,
    "peer-cert-file": pki.file("etcd-server.crt"),
    "peer-key-file": pki.file("etcd-server.key"),
    "peer-trusted-ca-file": pki.file("etcd-ca.crt"),
    "peer-client-cert-auth": true,
  };
}

function apiServer({ pki, ports, timing, serviceCidr, serviceAccountIssuer }: ProgramPlan): Flags {
  return {
    "bind-address": "127.0.0.1",
    "advertise-address": "127.0.0.1",
    "secure-port": ports.api,
    // Kubernetes rejects endpoints with loopback addresses.
    "endpoint-reconciler-type": "none",
    // Otherwise it looks up the names of simulated nodes in the real DNS.
    "kubelet-preferred-address-types": "InternalIP",
    "etcd-servers": `https://127.0.0.1:${ports.etcdClient}`,
    "etcd-cafile": pki.file("etcd-ca.crt"),
    "etcd-certfile": pki.file("etcd-client.crt"),
    "etcd-keyfile": pki.file("etcd-client.key"),
    "tls-cert-file": pki.file("apiserver.crt"),
    "tls-private-key-file": pki.file("apiserver.key"),
    "client-ca-file": pki.file("k8s-ca.crt"),
    "requestheader-client-ca-file": pki.file("aggregator-ca.crt"),
    "requestheader-allowed-names": "front-proxy-client",
    "requestheader-username-headers": "X-Remote-User",
    "requestheader-group-headers": "X-Remote-Group",
    "requestheader-extra-headers-prefix": "X-Remote-Extra-",
    "proxy-client-cert-file": pki.file("aggregator-client.crt"),
    "proxy-client-key-file": pki.file("aggregator-client.key"),
    "service-account-issuer": serviceAccountIssuer,
    "service-account-key-file": pki.file("service-account.key"),
    "service-account-signing-key-file": pki.file("service-account.key"),
    "service-cluster-ip-range": serviceCidr,
    "encryption-provider-config": pki.file("encryption.yaml"),
    "admission-control-config-file": pki.file("admission.yaml"),
    "enable-admission-plugins": "NodeRestriction",
    "authorization-mode": "Node,RBAC",
    "anonymous-auth": false,
    "allow-privileged": true,
    "enable-bootstrap-token-auth": true,
    profiling: false,
    // These protect and measure a large cluster, and poll etcd while the lab is idle.
    "enable-priority-and-fairness": false,
    "etcd-count-metric-poll-period": 0,
    "etcd-db-metric-poll-interval": 0,
    "feature-gates": "SizeBasedListCostEstimate=false,DetectCacheInconsistency=false",
    "default-not-ready-toleration-seconds": timing.unreachableTolerationSeconds,
    "default-unreachable-toleration-seconds": timing.unreachableTolerationSeconds,
  };
}

function controllerManager({ pki, timing, serviceCidr, podCidr }: ProgramPlan): Flags {
  return {
    kubeconfig: pki.kubeconfig("controller-manager"),
    "leader-elect": false,
    "secure-port": 0,
    controllers: "*,token-cleaner-controller",
    "attach-detach-reconcile-sync-period": `${timing.attachmentSyncSeconds}s`,
    "use-service-account-credentials": true,
    "root-ca-file": pki.file("k8s-ca.crt"),
    "service-account-private-key-file": pki.file("service-account.key"),
    "cluster-signing-cert-file": pki.file("k8s-ca.crt"),
    "cluster-signing-key-file": pki.file("k8s-ca.key"),
    "allocate-node-cidrs": true,
    "cluster-cidr": podCidr,
    "service-cluster-ip-range": serviceCidr,
    profiling: false,
    // The controller manager would create its default directory, also after the lab was removed.
    "flex-volume-plugin-dir": "/dev/null/none",
    ...clientRate,
    "node-monitor-period": `${timing.nodeMonitorPeriodSeconds}s`,
    "node-monitor-grace-period": `${timing.nodeMonitorGraceSeconds}s`,
    "node-startup-grace-period": `${timing.nodeStartupGraceSeconds}s`,
    "node-eviction-rate": timing.nodeEvictionsPerSecond,
    "secondary-node-eviction-rate": timing.nodeEvictionsPerSecond / 10,
  };
}
