import { programDrill } from "../../lab/drills/services";

export default programDrill(
  "remoteAccess",
  "with real WireGuard and Cilium, each kind of device reaches exactly what it should",
  "features/remoteAccess/drill/main.ts",
);
