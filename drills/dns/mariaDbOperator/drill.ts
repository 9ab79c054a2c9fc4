import { programDrill } from "../../harness/declaration";

export default {
  ...programDrill({
    name: "mariadb-operator",
    description: "Galera under the operator of MARIADB_OPERATOR: updates, power cuts, the runbook",
    tools: ["real-node", "helm"],
    programs: ["drills/dns/mariaDbOperator/main.ts"],
  }),
  isLong: true,
};
