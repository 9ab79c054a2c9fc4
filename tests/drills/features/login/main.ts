import { existsSync } from "node:fs";
import { flavors } from "../../../../components/vault/flavors";
import { messageOf } from "../../../../base/messageOf";
import { findChromium, withBrowser } from "../../harness/browser";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { chooseFlavor, directory, vaultNeeds } from "../../grounds/daemons/vault/configuration";
import { applications, firstRun, kubectl, models, vault } from "./access";
import { outages, removal, rotation } from "./failures";
import { gatewayAddress } from "./gateway";
import { keycloakDirectory } from "./keycloak";
import { secondFactor } from "./secondFactor";
import { hostnames } from "./stack";
import { LoginStage } from "./stage";

/* `node start.js tests/drills/features/login/main.ts [--logs <directory>]`. Exit codes: 0 passed, 1 failed, 3 cannot run. */

chooseFlavor(flavors.vault);

function missing(): readonly string[] {
  const { commands, programs = [] } = vaultNeeds(flavors.vault);
  const found = missingPrerequisites({
    commands: { ...commands, nginx: "nginx" },
    programs: [...programs, "oauth2-proxy", "kubectl-oidc_login"],
  });
  if (!existsSync(`${keycloakDirectory}/ready`)) found.push(".tools/keycloak: missing; make setup");
  try {
    findChromium();
  } catch (error) {
    found.push(messageOf(error));
  }
  return found;
}

const hosts = Object.fromEntries(Object.values(hostnames).map((name) => [name, gatewayAddress]));
const drills = [
  firstRun,
  applications,
  kubectl,
  vault,
  models,
  secondFactor,
  rotation,
  removal,
  outages,
];

runInside(__filename, missing, () =>
  withBrowser({ hosts }, async (browser) => {
    try {
      return await runDrills(await LoginStage.open(browser), drills);
    } finally {
      keepLogs(directory);
    }
  }),
);
