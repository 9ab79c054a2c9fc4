import { programDrill } from "../../lab/drills/services";

export default programDrill(
  "selfService",
  "real Crossplane, SeaweedFS and PostgreSQL on a real node: a tenant's three kinds, and its pipeline",
  "features/selfService/drill/main.ts",
);
