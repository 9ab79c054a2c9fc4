import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "tenants",
  description:
    "a tenant deploys by kubectl, the CI template and real Flux; each way out of its namespace is refused",
  tools: ["control-plane", "gateway-api", "kubectl", "helm", "flux"],
  programs: ["tests/drills/features/tenants/main.ts"],
});
