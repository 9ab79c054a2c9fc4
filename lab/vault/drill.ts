import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "vault",
  description:
    "three real OpenBao nodes: leader lost, sealed, disks lost, restore, policies, logins, audit",
  tools: ["control-plane", "kubectl", "bao"],
  programs: ["lab/vault/main.ts"],
});
