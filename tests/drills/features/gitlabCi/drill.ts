import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "gitlabCi",
  description:
    "the real BuildKit builds and pushes in the pod of a job, which has no token and no access to its node",
  dueAfter: "platform/features/gitlabCi",
  tools: ["real-node", "buildkitd", "buildctl", "buildctl-daemonless.sh"],
  programs: ["tests/drills/features/gitlabCi/main.ts"],
});
