import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "vault",
  description:
    "three real OpenBao nodes: leader lost, sealed, disks lost, restore, update, policies, logins, audit",
  tools: ["control-plane", "kubectl", "bao", "former-bao"],
  programs: ["tests/drills/secrets/vault/main.ts"],
});
