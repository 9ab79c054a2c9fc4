import { size } from "../../../catalog/chart";
import { resourcesOf } from "../../../catalog/values";
import { containerSecurity, nonRootPod } from "../../../base/kubernetes/containerSecurity";
import {
  deploymentObject,
  kubernetesObject,
  type PlannedObject,
} from "../../../base/kubernetes/object";
import { boundRole } from "../../../base/kubernetes/roles";
import { onSite } from "../../../config/names/siteLabel";
import {
  configDirectory,
  configText,
  containerSizes,
  jobAccount,
  roots,
  runnerConfig,
  type RunnerFacts,
  tokenVariable,
} from "./runnerConfig";
import { type GitlabCi, jobsNamespace, runnerNamespace } from "./schema";

/** It should have the minor version of GitLab. It selects the helper image of its own version. */
export const runnerImage = "docker.io/gitlab/gitlab-runner:v19.5.6";

/** The Secret with the token, in the namespaces of the runner and of GitLab. */
export const tokenSecret = { name: "gitlab-runner", key: "token" } as const;

const metadata = { name: runnerNamespace, namespace: runnerNamespace };
const inJobs = (name: string) => ({ name, namespace: jobsNamespace });
const labels = { "app.kubernetes.io/name": runnerNamespace };

/** What the Kubernetes executor needs, but for Services: only web terminals use them. */
const verbs = {
  pods: ["create", "delete", "get", "list", "watch"],
  "pods/attach": ["create", "delete", "get", "patch"],
  "pods/exec": ["create", "delete", "get", "patch"],
  "pods/log": ["get", "list"],
  secrets: ["create", "delete", "get", "update"],
  serviceaccounts: ["get"],
  events: ["list", "watch"],
};

const access: readonly PlannedObject[] = [
  kubernetesObject({ apiVersion: "v1", kind: "ServiceAccount", metadata }),
  kubernetesObject({
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: inJobs(jobAccount),
    automountServiceAccountToken: false,
  }),
  ...boundRole(
    inJobs(metadata.name),
    metadata,
    Object.entries(verbs).map(([resource, allowed]) => ({
      apiGroups: [""],
      resources: [resource],
      verbs: allowed,
    })),
  ),
];

/** A job can list any number of services. There is room for two in each job, and for a pod that is still stopping. */
function quota(own: GitlabCi): PlannedObject {
  const { build, helper, service } = containerSizes(own);
  const limitMiB = (own.jobs + 1) * (build.limitMiB + helper.limitMiB + 2 * service.limitMiB);
  return kubernetesObject({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: inJobs("jobs"),
    spec: { hard: { "limits.memory": `${limitMiB}Mi` } },
  });
}

function deployment({ site }: RunnerFacts): PlannedObject {
  const container = {
    name: "runner",
    image: runnerImage,
    command: ["/usr/bin/gitlab-runner", "run", `--config=${configDirectory}/config.toml`],
    env: [
      { name: "HOME", value: "/tmp" },
      { name: tokenVariable, valueFrom: { secretKeyRef: tokenSecret } },
    ],
    resources: resourcesOf(size(10, 64, 256)),
    securityContext: containerSecurity(),
    volumeMounts: [
      { name: "config", mountPath: configDirectory, readOnly: true },
      { name: "tmp", mountPath: "/tmp" },
    ],
  };
  const annotations = {
    "secret.reloader.stakater.com/reload": tokenSecret.name,
    "configmap.reloader.stakater.com/reload": metadata.name,
  };
  return deploymentObject({ ...metadata, annotations }, labels, {
    serviceAccountName: metadata.name,
    nodeSelector: onSite(site),
    enableServiceLinks: false,
    // The stop signal of the image lets running jobs finish.
    terminationGracePeriodSeconds: 120,
    securityContext: nonRootPod(65_532),
    containers: [container],
    volumes: [
      { name: "config", configMap: { name: metadata.name } },
      { name: "tmp", emptyDir: { sizeLimit: "1Gi" } },
    ],
  });
}

/** @param pem the private roots of GitLab's certificate */
export function runnerObjects(
  own: GitlabCi,
  place: Omit<RunnerFacts, "hasRoots">,
  pem: string | undefined,
): readonly PlannedObject[] {
  const facts = { ...place, hasRoots: pem !== undefined };
  const rootFiles = pem === undefined ? {} : { [roots.file]: pem };
  const configMap = (
    at: PlannedObject["metadata"],
    data: Readonly<Record<string, string>>,
  ): PlannedObject => kubernetesObject({ apiVersion: "v1", kind: "ConfigMap", metadata: at, data });
  return [
    ...access,
    quota(own),
    ...(facts.hasRoots ? [configMap(inJobs(roots.name), rootFiles)] : []),
    configMap(metadata, {
      "config.toml": configText(runnerConfig(own, facts)),
      // Without it, GitLab would list each new pod as another machine.
      ".runner_system_id": "r_hybridrunner",
      ...rootFiles,
    }),
    deployment(facts),
  ];
}
