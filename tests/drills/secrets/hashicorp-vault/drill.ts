import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "hashicorp-vault",
  description: "the scenarios of the drill 'vault' with three real HashiCorp Vault nodes",
  dueAfter: "components/vault, or the version of HashiCorp Vault",
  tools: ["control-plane", "kubectl", "vault"],
  programs: ["tests/drills/secrets/hashicorp-vault/main.ts"],
});
