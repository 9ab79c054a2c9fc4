import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "backup",
  description:
    "hybrid:backup on a real node: an application, a tenant and a claim from Git are damaged and restored",
  tools: ["real-node", "pulumi", "gateway-api", "gofakes3", "postgres", "barman", "self-service"],
  programs: ["tests/drills/backups/backup/main.ts"],
});
