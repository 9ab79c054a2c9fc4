import { programDrill } from "../drills/declaration";

export default programDrill({
  name: "hashicorp-vault",
  description: "the scenarios of the drill 'vault' with three real HashiCorp Vault nodes",
  tools: ["control-plane", "kubectl", "vault"],
  programs: ["lab/hashicorp-vault/main.ts"],
});
