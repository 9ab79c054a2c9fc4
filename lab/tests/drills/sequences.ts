/** The cluster drills of the tests. The drills of one list run in sequence on one lab. */
export const sequences = {
  // `make test-lab`. `secrets` is the first, because it watches the deployment.
  quick: ["secrets", "again", "lose-vps", "lose-home"],
  life: ["life"],

  // `make test-clusters`
  changes: [
    "renew",
    "lose-both-vps",
    "lose-home-control-plane",
    "cut-link",
    "replace-worker",
    "replace-control-plane",
    "replace-control-planes",
    "replace-lost-vps",
  ],
  // `more-workers` is the last, because its nodes stay.
  faults: ["faults", "identity", "more-workers"],
  // `shrink` starts with the cluster that `grow` leaves.
  growth: ["grow", "shrink"],
  growthAtHome: ["grow-home"],
  interrupted: ["interrupted"],
  charts: ["charts"],
  secrets: ["rotate-secrets", "leave"],
  // `upgrade` is the first, because it deploys older versions. `upgrade-faults` leaves newer ones.
  upgrade: ["upgrade", "upgrade-extensions", "replace-switches", "upgrade-faults"],
  // Each of these deploys a stack file of its own.
  firstCluster: ["first-cluster"],
  newcomer: ["newcomer"],
  adminAddress: ["admin-address"],
  providers: ["provider-machines", "providers"],
  destroy: ["destroy"],
  restoreHome: ["restore-home"],
  restoreNode: ["restore-node"],
  restoreEntry: ["restore-entry"],
  restoreMove: ["restore-move"],
  machineLife: ["machine-life"],
  map: ["map"],
  updates: ["updates"],
  appUpdate: ["app-update"],
  upgradeOneNode: ["upgrade-one-node"],
  release: ["release"],
  releaseHome: ["release-home"],
  release04: ["release-0-4"],
  release03: ["release-0-3"],
  olderRelease: ["older-release"],
  package: ["package"],
  pipelines: ["pipelines"],
  changeRules: ["change-rules"],
  removeApp: ["remove-app"],
  silentNode: ["silent-node"],
  cancelledRuns: ["cancelled-runs"],
  lastingKeys: ["lasting-keys"],
  loginRollout: ["login-rollout"],
  completeHybrid: ["complete-hybrid"],
  completeHome: ["complete-home"],
} as const;
