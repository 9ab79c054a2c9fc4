import { programDrill } from "../../lab/drills/services";

export default programDrill(
  "postgres",
  "the real operator and PostgreSQL on three real nodes, with the rendered objects",
  "features/postgres/drill/main.ts",
);
