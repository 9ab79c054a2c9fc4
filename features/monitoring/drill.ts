import type { Drill } from "../../lab/drills/drill";
import { programDrill } from "../../lab/drills/services";

const drill: Drill = {
  ...programDrill(
    "monitoring",
    "real Prometheus, Alertmanager and collectors on two real nodes: home is lost, and the message arrives",
    "features/monitoring/drill/main.ts",
  ),
  aliases: ["alerts"],
};

export default drill;
