import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "postgres",
  description:
    "the real operator and PostgreSQL on one and on three real nodes, with the rendered objects",
  tools: ["real-node", "gofakes3", "postgres", "barman"],
  programs: [
    "tests/drills/features/postgres/oneNode/main.ts",
    "tests/drills/features/postgres/main.ts",
  ],
});
