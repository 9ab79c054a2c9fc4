import { type Chart, type ChartContainer, persistence, homeWorkload } from "./chart";

const giteaInit = (name: string): ChartContainer => ({
  name,
  resources: "initContainers.resources",
  isInit: true,
});

/** Git server. The entry does not include the subcharts for PostgreSQL and Valkey. */
export const gitea: Chart = {
  name: "gitea",
  source: "the line after 12.4.0 (2025-12-09), gitea.com/gitea/helm-gitea",
  nextVersion: {
    needs: "A backup of database and repositories: Gitea migrates its database when it starts.",
  },
  isPartial: true,
  images: ["image"],
  workloads: [
    homeWorkload("gitea", "", {
      strategy: "strategy",
      containers: [
        ...["init-directories", "init-app-ini", "configure-gitea"].map(giteaInit),
        { name: "gitea", resources: "resources" },
      ],
      claim: persistence("persistence", "10Gi", true),
    }),
  ],
};
