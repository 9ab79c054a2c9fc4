import { admissionPolicy, cel } from "../../../base/kubernetes/admissionPolicy";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { cloudNativePg } from "./chart";
import type { Cluster } from "./clusters";
import { cnpgApi, namespace, podLabels } from "./databases";

/*
 * After a cordon of the primary's node, CloudNativePG selects a standby while the primary still accepts writes. That
 * switchover loses each commit that only the other standby has confirmed, and no setting turns it off. A failover
 * selects the standby after the primary has stopped, and loses nothing. So the API server refuses the switchover, and a
 * drain evicts the primary like any other instance.
 */

const [group = ""] = cnpgApi.split("/");
const before = (field: string): string => `oldObject.?status.?${field}.orValue('')`;
const after = (field: string): string => `object.?status.?${field}.orValue('')`;

/** It sees no request of a node or of an administrator, so it delays no shutdown. */
const noSwitchover = ({ name }: Cluster): readonly PlannedObject[] =>
  admissionPolicy({
    name: `hybrid-${name}-no-switchover`,
    resources: [{ group, resources: ["clusters/status"] }],
    operations: ["UPDATE"],
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
    // A failover must not depend on this policy.
    failsOpen: true,
    conditions: {
      isOfCluster: `object.metadata.name == ${cel(name)}`,
      isOperator: `${cel(`system:serviceaccounts:${cloudNativePg.namespace}`)} in request.userInfo.groups`,
      hasPrimary: `${before("currentPrimary")} != '' && ${before("targetPrimary")} == ${before("currentPrimary")}`,
    },
    variables: {
      // The operator writes the phase first, which would mark the cluster as not ready.
      announces: `${after("phase")} == 'Switchover in progress' && ${after("phaseReason")} != ${before("phaseReason")}`,
      // A failover starts with the target `pending`.
      promotes: `${after("targetPrimary")} != ${before("targetPrimary")} && ${after("targetPrimary")} != 'pending'`,
    },
    refusals: [
      {
        when: "variables.announces || variables.promotes",
        message: cel(
          "a switchover by the operator can lose acknowledged writes. Fix: drain the node of the primary, or uncordon it",
        ),
      },
    ],
  });

/** In place of the operator's budgets, which never allow the eviction of a primary. */
const oneAtATime = ({ name, instances }: Cluster): PlannedObject =>
  kubernetesObject({
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: `${name}-instances`, namespace },
    spec: {
      minAvailable: instances - 1,
      selector: { matchLabels: { ...podLabels(name), "cnpg.io/podRole": "instance" } },
    },
  });

/** A single instance has no standby to promote, and its budget would block every drain. */
export const drainObjects = (cluster: Cluster): readonly PlannedObject[] =>
  cluster.instances > 1 ? [...noSwitchover(cluster), oneAtATime(cluster)] : [];
