import type { JsonObject } from "../../../../base/json";
import type { runnerConfig } from "../../../../platform/features/gitlabCi/runnerConfig";

type Executor = ReturnType<typeof runnerConfig>["runners"][number]["kubernetes"];

/**
 * A model of the pod that GitLab Runner creates from its configuration, with only the container `build`. The runner
 * drops NET_RAW by itself.
 */
export function jobPod(executor: Executor, name: string, container: JsonObject) {
  const { empty_dir: directories, config_map: maps = [] } = executor.volumes;
  const seccomp = executor.build_container_security_context.seccomp_profile;
  const quantities = (kind: "request" | "limit") => {
    const settings: Readonly<Record<string, unknown>> = executor;
    return {
      memory: String(settings[`memory_${kind}`]),
      "ephemeral-storage": String(settings[`ephemeral_storage_${kind}`]),
    };
  };
  const build = {
    name: "build",
    resources: { requests: quantities("request"), limits: quantities("limit") },
    securityContext: {
      privileged: executor.privileged,
      capabilities: { drop: ["NET_RAW"] },
      seccompProfile: { type: seccomp.type, localhostProfile: seccomp.localhost_profile },
    },
    workingDir: "/builds",
    volumeMounts: [
      { name: "repo", mountPath: "/builds" },
      ...directories.map((one) => ({ name: one.name, mountPath: one.mount_path })),
      ...maps.map((one) => ({ name: one.name, mountPath: one.mount_path, subPath: one.sub_path })),
    ],
    ...container,
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: executor.namespace },
    spec: {
      restartPolicy: "Never",
      serviceAccountName: executor.service_account,
      automountServiceAccountToken: executor.automount_service_account_token,
      securityContext: { seccompProfile: executor.pod_security_context.seccomp_profile },
      containers: [build],
      volumes: [
        ...["repo", ...directories.map((one) => one.name)].map((one) => ({
          name: one,
          emptyDir: {},
        })),
        ...maps.map((one) => ({ name: one.name, configMap: { name: one.name } })),
      ],
    },
  };
}
