import { programDrill } from "../../lab/drills/services";

export default programDrill(
  "tenants",
  "a tenant deploys by kubectl, the CI template and real Flux; each way out of its namespace is refused",
  "features/tenants/drill/main.ts",
);
