import { programDrill } from "../../drills/harness/declaration";

export default programDrill({
  name: "postgres",
  description:
    "the real operator and PostgreSQL on one and on three real nodes, with the rendered objects",
  tools: ["real-node", "gofakes3", "postgres", "barman"],
  programs: ["features/postgres/drill/oneNode/main.ts", "features/postgres/drill/main.ts"],
});
