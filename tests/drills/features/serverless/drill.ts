import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "serverless",
  description:
    "Knative's real operator, Serving and Eventing on a real node: sleep, wake, events, and a tenant's function",
  dueAfter: "platform/features/serverless",
  tools: ["real-node", "gateway-api", "knative", "oauth2-proxy"],
  programs: ["tests/drills/features/serverless/main.ts"],
});
