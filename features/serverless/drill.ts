import { programDrill } from "../../lab/drills/services";

export default programDrill(
  "serverless",
  "Knative's real operator, Serving and Eventing on a real node: sleep, wake, events, and a tenant's function",
  "features/serverless/drill/main.ts",
);
