import { images } from "../../../catalog/images";
import { unprivileged } from "../../../components/shared/workloads/unprivileged";
import { type JsonObject, mergeJson } from "../../../base/json";
import type { ContainerStatus, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { nameOf, phaseOf } from "../../stack/cluster/objects";
import type { Diagnosis } from "./diagnosis";
import { lifetimeSeconds, type NewObject, type Sandbox } from "./sandbox";

export const image = images.busybox;

const nobody = 65_534;

/** A pod that runs a script without privileges. `spec` and `container` are merged into it. */
export function podOf(
  name: string,
  script: string,
  spec: JsonObject,
  container: JsonObject = {},
): NewObject {
  const main = {
    name: "main",
    image,
    command: ["sh", "-c", script],
    // The kubelet admits a pod without requests also on a full node.
    resources: { requests: { memory: "0" }, limits: { memory: "128Mi" } },
    securityContext: unprivileged,
    terminationMessagePolicy: "FallbackToLogsOnError",
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, labels: { pod: name } },
    spec: {
      restartPolicy: "Never",
      activeDeadlineSeconds: lifetimeSeconds,
      terminationGracePeriodSeconds: 1,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: {
        runAsUser: nobody,
        runAsGroup: nobody,
        fsGroup: nobody,
        seccompProfile: { type: "RuntimeDefault" },
      },
      ...spec,
      containers: [mergeJson(main, container)],
    },
  };
}

export const idle = `sleep ${lifetimeSeconds}`;
export const onNode = (nodeName: string): JsonObject => ({
  nodeName,
  tolerations: [{ operator: "Exists" }],
});

/** The state of the only container. */
const stateOf = (pod: Pod | undefined): ContainerStatus["state"] =>
  pod?.status?.containerStatuses?.[0]?.state;

export const lacksImage = (pod: Pod | undefined): boolean =>
  /^(ErrImage|ImagePull)/.test(stateOf(pod)?.waiting?.reason ?? "");

/** Creates a pod, and waits until it is as expected, has failed, or the time is over. @returns its last state */
export async function startPod(
  sandbox: Sandbox,
  pod: NewObject,
  isExpected: (pod: Pod | undefined) => boolean,
): Promise<Pod | undefined> {
  await sandbox.add("pods", pod);
  return sandbox.until(
    () => sandbox.get(sandbox.path("v1", `pods/${nameOf(pod)}`)),
    (current: Pod | undefined) =>
      isExpected(current) ||
      phaseOf(current) === "Failed" ||
      stateOf(current)?.waiting?.reason === "ErrImageNeverPull",
  );
}

/** Why a pod does not run, in the words of the kubelet or the scheduler. */
export async function obstacleOf(sandbox: Sandbox, pod: Pod | undefined): Promise<string> {
  const state = stateOf(pod);
  const ofStatus = [state?.terminated?.message, state?.waiting?.message, pod?.status?.message].find(
    Boolean,
  );
  const message =
    (ofStatus ?? (await sandbox.warningOf("Pod", nameOf(pod)))) ||
    `the pod is ${phaseOf(pod) || "gone"} after ${sandbox.timeoutSeconds} s`;
  return message.trim().replaceAll(/\s+/g, " ");
}

export const noImage: Diagnosis = {
  cause: "the node does not reach Docker Hub, or Docker Hub limits its pulls",
  fix: `check the node's name servers and route; then 'talosctl --nodes <address> image pull ${image}', or set hybrid:registryMirrors`,
};
