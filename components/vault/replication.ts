import { containers } from "../../catalog/containers";
import { resourcesOf } from "../../catalog/values";
import { unprivileged } from "../shared/workloads/unprivileged";
import { type Flavor, imageOf } from "./flavors";
import { apiPort } from "./names";
import { directories } from "./serverConfiguration";

/** Succeeds for the active server, and for a standby that has all of its writes. It needs no token. */
export const replicationProbe = ({ binary, variablePrefix }: Flavor): string => `
export ${variablePrefix}_CLIENT_TIMEOUT=4s ${variablePrefix}_MAX_RETRIES=0
fail() { echo "$1. Fix: docs/runbooks/vault.md" >&2; exit 1; }
ask() { status=$(${binary} status -format=json "$@"); }
field() { echo "$status" | tr -d ' ",' | sed -n "s/^$1://p"; }
ask || fail "the server is sealed or does not respond"
[ "$(field is_self)" != true ] || exit 0
active=$(field leader_address) own=$(field raft_applied_index)
[ -n "$active" ] || fail "the server knows no active server"
ask -address="$active" && [ "$(field is_self)" = true ] || fail "$active is not active"
wanted=$(field raft_applied_index)
[ "$own" -ge "$wanted" ] || { sleep 1; ask && own=$(field raft_applied_index); }
[ "$own" -ge "$wanted" ] || fail "the server has Raft index $own, the active one $wanted"
`;

/**
 * Keeps a pod from being ready while it does not replicate. The disruption budget, rollouts and upgrades count
 * ready pods. The probe of the charts passes for every unsealed server, and its command has no value.
 */
export const replicationContainer = (flavor: Flavor) => ({
  name: "replication",
  image: imageOf(flavor),
  command: ["/bin/sh", "-c", "trap 'exit 0' TERM; while :; do sleep 3600 & wait; done"],
  env: [
    { name: `${flavor.variablePrefix}_ADDR`, value: `https://127.0.0.1:${apiPort}` },
    { name: `${flavor.variablePrefix}_CACERT`, value: `${directories.tls}/ca.crt` },
  ],
  readinessProbe: {
    exec: { command: ["/bin/sh", "-c", replicationProbe(flavor)] },
    periodSeconds: 10,
    timeoutSeconds: 15,
    // Longer than an election takes.
    failureThreshold: 3,
  },
  resources: resourcesOf(containers.vaultReplication),
  securityContext: unprivileged,
  volumeMounts: [{ name: "tls", mountPath: directories.tls, readOnly: true }],
});
