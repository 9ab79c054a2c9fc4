import { programDrill } from "../../drills/harness/declaration";

export default programDrill({
  name: "serverless",
  description:
    "Knative's real operator, Serving and Eventing on a real node: sleep, wake, events, and a tenant's function",
  dueAfter: "features/serverless",
  tools: ["real-node", "gateway-api", "knative", "oauth2-proxy"],
  programs: ["features/serverless/drill/main.ts"],
});
