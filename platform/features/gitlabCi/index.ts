// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { checkGitlabCi } from "./check";
import { connectApp, planGitlabCi } from "./plan";
import { appKeys, type CiKeys, type GitlabCi, gitlabCiSchema } from "./schema";

const inPlace = { kind: "in place" } as const;

/**
 * The runner and the registry of the ready-made GitLab. It declares no `privileges`: its jobs build images within the
 * Pod Security Standard `baseline`.
 */
export const gitlabCi: Feature<GitlabCi, CiKeys> = {
  title: "GitLab CI",
  schema: gitlabCiSchema,
  example: "jobs: 4\n",
  charts: [],
  appKeys,
  readyMadeKeys: ({ ci }, { own }) =>
    ci !== undefined && own["runner"] === true ? { registry: own["registry"] ?? true } : {},
  changes: {
    "gitlabCi.jobs": inPlace,
    "gitlabCi.memoryMiB": inPlace,
    "gitlabCi.diskGiB": inPlace,
    "apps[].runner": {
      ...inPlace,
      note: "GitLab restarts, and the machine configs change without a reboot.",
    },
    "apps[].registry": { ...inPlace, note: "GitLab restarts. Its images stay on the volume." },
  },
  check: lazy(() => checkGitlabCi),
  plan: lazy(() => planGitlabCi),
  extendApp: lazy(() => connectApp),
};
