import { programDrill } from "../../harness/declaration";

const monitoring = programDrill({
  name: "monitoring",
  description:
    "real Prometheus, Alertmanager and collectors on two real nodes: home is lost, and the message arrives",
  tools: ["real-node", "otelcol", "monitoring"],
  programs: ["tests/drills/features/monitoring/main.ts"],
  aliases: ["alerts"],
});

const worstDay = programDrill({
  name: "worst-day",
  description:
    "every alert fires for thirty applications, and real ntfy, e-mail and a webhook get each",
  tools: ["ntfy"],
  programs: ["tests/drills/features/monitoring/worstDay.ts"],
});

export default [monitoring, worstDay];
