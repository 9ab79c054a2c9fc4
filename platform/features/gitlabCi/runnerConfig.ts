import { size } from "../../../catalog/chart";
import { images } from "../../../catalog/images";
import type { Site } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { isRecord } from "../../../base/values";
import { profilePath } from "./sandbox";
import { type GitlabCi, jobsNamespace } from "./schema";

/** Where the pod of the runner has its files. */
export const configDirectory = "/etc/gitlab-runner";
export const tokenVariable = "RUNNER_TOKEN";
/** In the namespace of the jobs. */
export const jobAccount = "job";
/** The ConfigMap with the private roots, and its key. */
export const roots = { name: "private-roots", file: "hybrid-roots.pem" } as const;

/** The containers of a job. The helper clones and uploads artifacts. Each entry of `services` is a service. */
export const containerSizes = ({ memoryMiB }: GitlabCi) => ({
  build: size(100, memoryMiB, 2 * memoryMiB),
  helper: size(10, 64, 512),
  service: size(50, 128, 1_024),
});

export interface RunnerFacts {
  readonly url: string;
  readonly site: Site;
  readonly hasRoots: boolean;
}

function resources(own: GitlabCi) {
  const entries = Object.entries(containerSizes(own)).flatMap(([container, containerSize]) => {
    const prefix = container === "build" ? "" : `${container}_`;
    const diskGiB = container === "build" ? own.diskGiB : 1;
    return [
      [`${prefix}cpu_request`, `${containerSize.requestMillicores}m`],
      [`${prefix}memory_request`, `${containerSize.requestMiB}Mi`],
      [`${prefix}memory_limit`, `${containerSize.limitMiB}Mi`],
      [`${prefix}ephemeral_storage_request`, "100Mi"],
      [`${prefix}ephemeral_storage_limit`, `${diskGiB}Gi`],
    ] as const;
  });
  return Object.fromEntries(entries);
}

/** A job can override none of these: no key `…_overwrite_allowed` is set. */
const executor = (own: GitlabCi, { site, hasRoots }: RunnerFacts) => ({
  namespace: jobsNamespace,
  image: images.busybox,
  // Otherwise a job could use the private image of another project from the cache of its node.
  pull_policy: ["always"],
  // Includes the download of the images.
  poll_timeout: 600,
  service_account: jobAccount,
  automount_service_account_token: false,
  privileged: false,
  ...resources(own),
  node_selector: onSite(site),
  pod_security_context: { seccomp_profile: { type: "RuntimeDefault" } },
  build_container_security_context: {
    seccomp_profile: { type: "Localhost", localhost_profile: profilePath },
  },
  volumes: {
    // The kubelet does not count the volume that BuildKit's image declares.
    empty_dir: [{ name: "buildkit", mount_path: "/home/user/.local/share/buildkit" }],
    // Go programs, such as BuildKit and kubectl, trust each file of this directory.
    ...(hasRoots && {
      config_map: [
        {
          name: roots.name,
          mount_path: `/etc/ssl/certs/${roots.file}`,
          sub_path: roots.file,
          read_only: true,
        },
      ],
    }),
  },
});

export const runnerConfig = (own: GitlabCi, facts: RunnerFacts) => ({
  concurrent: own.jobs,
  runners: [
    {
      name: "hybrid",
      url: facts.url,
      // The runner expands it.
      token: `$${tokenVariable}`,
      ...(facts.hasRoots && { "tls-ca-file": `${configDirectory}/${roots.file}` }),
      executor: "kubernetes",
      request_concurrency: own.jobs,
      // GitLab refuses the token until it has registered it. By default, the runner would then pause for an hour.
      unhealthy_interval: "30s",
      kubernetes: executor(own, facts),
    },
  ],
});

/** TOML with inline tables. Its texts, numbers and booleans are those of JSON. */
function tomlValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(tomlValue).join(", ")}]`;
  return isRecord(value) ? `{ ${pairs(value).join(", ")} }` : JSON.stringify(value);
}

const pairs = (table: object): readonly string[] =>
  Object.entries(table).map(
    ([key, value]) => `${/^[\w-]+$/.test(key) ? key : JSON.stringify(key)} = ${tomlValue(value)}`,
  );

/** The file `config.toml`. */
export const configText = ({ runners, ...global }: ReturnType<typeof runnerConfig>): string =>
  [
    ...pairs(global),
    ...runners.flatMap(({ kubernetes, ...runner }) => [
      "[[runners]]",
      ...pairs(runner),
      "[runners.kubernetes]",
      ...pairs(kubernetes),
    ]),
    "",
  ].join("\n");
