/** The cluster drills of `make test-lab`. The drills of one list run in sequence on one lab. */
export const sequences = {
  changes: [
    // The first, because it watches the deployment.
    "secrets",
    "again",
    "renew",
    ...["lose-vps", "lose-both-vps", "lose-home", "lose-home-control-plane", "cut-link"],
    ...["replace-worker", "replace-control-plane", "replace-control-planes", "replace-lost-vps"],
  ],
  // `grow` is the last, because its nodes stay.
  faults: ["faults", "identity", "grow"],
  interrupted: ["interrupted"],
  charts: ["charts"],
  // `leave` is the last, because it destroys the cluster.
  secrets: ["rotate-secrets", "leave"],
  // `upgrade` is the first, because it deploys older versions.
  upgrade: ["upgrade", "upgrade-faults"],
} as const;
