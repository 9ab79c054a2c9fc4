import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "remoteAccess",
  description: "with real WireGuard and Cilium, each kind of device reaches exactly what it should",
  dueAfter: "platform/features/remoteAccess, or the version of Cilium",
  tools: ["cilium"],
  programs: ["tests/drills/features/remoteAccess/main.ts"],
});
