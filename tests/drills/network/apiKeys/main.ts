import { messageOf } from "../../../../base/messageOf";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import {
  directory,
  dropOwnVariables,
  flavor,
  vaultNeeds,
} from "../../grounds/daemons/vault/configuration";
import { proxyNeeds } from "../proxy/drills";
import { drills } from "./drills";
import { givenOperator, KeyStage } from "./stage";

/* `EXTERNAL_SECRETS=<directory> node start.js tests/drills/network/apiKeys/main.ts [--only <part of a name>] [--logs <directory>]` */

function missing(): readonly string[] {
  try {
    givenOperator();
  } catch (error) {
    return [messageOf(error)];
  }
  const commands = { nginx: "nginx", curl: "curl" };
  return [vaultNeeds(flavor), { ...proxyNeeds, commands }].flatMap(missingPrerequisites);
}

dropOwnVariables();
runInside(__filename, missing, async () => {
  try {
    return await runDrills(await KeyStage.open(), drills);
  } finally {
    keepLogs(directory);
  }
});
