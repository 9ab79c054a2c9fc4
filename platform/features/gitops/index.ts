// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { flux } from "./chart";
import { checkGitops } from "./check";
import { planGitops } from "./plan";
import { type Gitops, gitopsSchema } from "./schema";

const inPlace = { kind: "in place" } as const;
const prunes = { ...inPlace, note: "Flux deletes the objects that the new source lacks." };

/** Flux, which applies a Git repository. */
export const gitops: Feature<Gitops> = {
  title: "GitOps",
  schema: gitopsSchema,
  example: "url: https://git.example.org/me/cluster.git\nbranch: main\npath: cluster\n",
  charts: [flux],
  role: "provider",
  secrets: [
    {
      key: "gitopsToken",
      description: "Required with `gitops.username`. Token with read access to the repository.",
      isNeeded: ({ username }) => username !== undefined,
    },
  ],
  changes: {
    "gitops.url": prunes,
    "gitops.branch": prunes,
    "gitops.path": prunes,
    "gitops.hostKey": inPlace,
    "gitops.username": inPlace,
    "gitops.site": { ...inPlace, note: "Volumes do not move with their pods." },
    "gitops.domain": inPlace,
    "gitops.sharedClaims": { ...inPlace, note: "A lower number deletes no volume." },
    gitopsToken: inPlace,
  },
  check: lazy(() => checkGitops),
  plan: lazy(() => planGitops),
};
