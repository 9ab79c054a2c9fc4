import { flavors } from "../../../../components/vault/flavors";
import { runVaultDrill } from "../vault/run";

/*
 * `node start.js tests/drills/secrets/hashicorp-vault/main.ts [--only <part of a name>] [--report <file>] [--logs <directory>]`: the drill of
 * HashiCorp Vault and the transit seal. Exit codes: 0 all checks passed, 1 a check failed, 3 a prerequisite is missing.
 */

runVaultDrill(__filename, flavors.vault);
