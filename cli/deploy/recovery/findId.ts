import type { Candidate } from "../../stack/state/candidates";
import { RecoveryError } from "../../stack/state/engine";
import { kubernetesApi } from "./kubernetesApi";
import type { FindNumber } from "./vendors";

const foreignCluster = (node: string): string =>
  `${node}: a cluster is running whose machine secrets are not those of the state. Do not run 'hybrid up'. ` +
  "Fix: restore a backup of the state, or the machine secrets from a control plane: docs/runbooks/disaster.md#the-state-is-lost-or-corrupted";

const unresponsiveApi = (node: string): string =>
  `${node}: the Kubernetes API accepts connections, but completes no TLS handshake. ` +
  "Fix: wait until the control plane has started, then run the command again";

/**
 * The ID that a resource has if it exists. The import checks whether it exists.
 *
 * @param authorityPem Kubernetes authority in the state; undefined if the state has no machine secrets
 * @throws RecoveryError if another cluster runs on the node, or its API does not respond
 */
export async function findId(
  { lookup }: Candidate,
  findNumber: FindNumber,
  authorityPem: string | undefined,
): Promise<string | undefined> {
  switch (lookup.by) {
    case "id":
      return lookup.id;
    case "name":
      return (await findNumber(lookup.collection, lookup.name))?.toString();
    case "bootstrap": {
      const api = await kubernetesApi(lookup.node, authorityPem);
      if (api === "foreign") throw new RecoveryError(foreignCluster(lookup.node));
      if (api === "unresponsive") throw new RecoveryError(unresponsiveApi(lookup.node));
      return api === "own" ? "machine_bootstrap" : undefined;
    }
  }
}
