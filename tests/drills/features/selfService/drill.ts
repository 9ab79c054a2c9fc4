import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "selfService",
  description:
    "real Crossplane, SeaweedFS and PostgreSQL on a real node: a tenant's three kinds, and its pipeline",
  dueAfter: "platform/features/selfService",
  tools: ["real-node", "gateway-api", "postgres", "self-service"],
  programs: ["tests/drills/features/selfService/main.ts"],
});
