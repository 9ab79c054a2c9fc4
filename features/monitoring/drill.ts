import { programDrill } from "../../drills/harness/declaration";

export default programDrill({
  name: "monitoring",
  description:
    "real Prometheus, Alertmanager and collectors on two real nodes: home is lost, and the message arrives",
  tools: ["real-node", "otelcol", "monitoring"],
  programs: ["features/monitoring/drill/main.ts"],
  aliases: ["alerts"],
});
