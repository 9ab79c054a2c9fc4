import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "api-keys",
  description:
    "real External Secrets, OpenBao and nginx: keys are added, rotated and revoked, also after an outage",
  dueAfter: "the API keys of inference, or the version of External Secrets",
  tools: ["control-plane", "kubectl", "helm", "bao"],
  programs: ["tests/drills/network/apiKeys/main.ts"],
});
