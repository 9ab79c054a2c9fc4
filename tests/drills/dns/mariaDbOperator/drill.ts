import { programDrill } from "../../harness/declaration";

export default {
  ...programDrill({
    name: "mariadb-operator",
    description: "Galera under the operator of MARIADB_OPERATOR: updates, power cuts, the runbook",
    dueAfter: "the objects of Galera, or the version of the operator or MariaDB",
    tools: ["real-node", "helm"],
    programs: ["tests/drills/dns/mariaDbOperator/main.ts"],
  }),
  isLong: true,
};
