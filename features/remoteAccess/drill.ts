import { programDrill } from "../../drills/harness/declaration";

export default programDrill({
  name: "remoteAccess",
  description: "with real WireGuard and Cilium, each kind of device reaches exactly what it should",
  dueAfter: "features/remoteAccess, or the version of Cilium",
  tools: ["cilium"],
  programs: ["features/remoteAccess/drill/main.ts"],
});
