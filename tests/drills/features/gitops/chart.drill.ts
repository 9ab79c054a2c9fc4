import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "git-chart",
  description:
    "real Flux installs a chart on a real node: it uses its database, is scraped, and alerts",
  dueAfter: "platform/features/gitops, or the chart of its example",
  tools: [
    "cluster",
    "real-node",
    "flux",
    "flux-helm",
    "monitoring",
    "postgres",
    "barman",
    "gofakes3",
  ],
  programs: ["tests/drills/features/gitops/chart.ts"],
});
