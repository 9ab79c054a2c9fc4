import { flavors } from "../../../../components/vault/flavors";
import { runVaultDrill } from "./run";

/*
 * `node start.js tests/drills/secrets/vault/main.ts [--only <part of a name>] [--report <file>] [--logs <directory>]`: the drill of
 * OpenBao and its static seal. Exit codes: 0 all checks passed, 1 a check failed, 3 a prerequisite is missing.
 */

runVaultDrill(__filename, flavors.openbao);
