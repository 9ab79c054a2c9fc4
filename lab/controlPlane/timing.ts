/** Timeouts after which the control plane reacts to a node that is down. */
export interface Timing {
  readonly nodeMonitorGraceSeconds: number;
  readonly nodeMonitorPeriodSeconds: number;
  readonly nodeStartupGraceSeconds: number;
  readonly unreachableTolerationSeconds: number;
  readonly nodeEvictionsPerSecond: number;
  readonly leaseRenewSeconds: number;
  /** Until a deleted VolumeAttachment is created again. */
  readonly attachmentSyncSeconds: number;
}

/** `production` has the defaults of Kubernetes, `fast` is for tests and drills. */
export const timings = {
  production: {
    nodeMonitorGraceSeconds: 50,
    nodeMonitorPeriodSeconds: 5,
    nodeStartupGraceSeconds: 60,
    unreachableTolerationSeconds: 300,
    nodeEvictionsPerSecond: 0.1,
    leaseRenewSeconds: 10,
    attachmentSyncSeconds: 60,
  },
  fast: {
    // On a busy machine, the lab may renew leases seconds late.
    nodeMonitorGraceSeconds: 20,
    nodeMonitorPeriodSeconds: 1,
    nodeStartupGraceSeconds: 20,
    unreachableTolerationSeconds: 3,
    nodeEvictionsPerSecond: 10,
    leaseRenewSeconds: 2,
    attachmentSyncSeconds: 10,
  },
} as const satisfies Record<string, Timing>;

export type TimingProfile = keyof typeof timings;

export function formatTiming(profile: TimingProfile): string {
  const { nodeMonitorGraceSeconds, unreachableTolerationSeconds } = timings[profile];
  return (
    `timing '${profile}': an unreachable node is NotReady after ${nodeMonitorGraceSeconds} s, ` +
    `and its pods are evicted ${unreachableTolerationSeconds} s later`
  );
}
