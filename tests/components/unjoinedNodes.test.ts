import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { hybridStack } from "../../api";
import { textAt } from "../../base/json";
import { journalName, restoreVariable, unjoinedVariable } from "../../config/run/restoreRun";
import { exampleText } from "../support/examples";
import { renderStack } from "../support/renderStack";

/** What the example `hybrid` waits for in a restore without its worker at home. */
async function waitsOf(unjoined: string, isNewCluster: boolean) {
  const [directory, before] = [mkdtempSync(path.join(tmpdir(), "unjoined-")), process.cwd()];
  writeFileSync(path.join(directory, journalName("test")), JSON.stringify({ isNewCluster }));
  Object.assign(process.env, { [restoreVariable]: "true", [unjoinedVariable]: unjoined });
  process.chdir(directory);
  const resources = await renderStack(exampleText("hybrid"), hybridStack).finally(() => {
    process.chdir(before);
    for (const name of [restoreVariable, unjoinedVariable])
      Reflect.deleteProperty(process.env, name);
    rmSync(directory, { recursive: true });
  });
  const inputsOf = (end: string) => resources.find(({ name }) => name.endsWith(end))?.inputs;
  const script = textAt(inputsOf("-initialization-files"), "data", "initialize.sh");
  return {
    machineConfig: resources.some(({ dependsOn }) =>
      dependsOn.some((id) => id.endsWith("ConfigurationApply::home-1")),
    ),
    csiController: inputsOf("-proxmox-rollout") !== undefined,
    podsAtHome: ["-reloader", "-sealed-secrets"].map((end) =>
      resources.some(({ name, inputs }) => name.endsWith(end) && inputs["skipAwait"] === false),
    ),
    vaultServers: /for server in (.*); do/.exec(script)?.[1]?.split(" ").length,
  };
}

it.each([
  ["all have joined", "", true, true, 3],
  ["the worker has not joined the new cluster", "home-1", true, false, 1],
  // A server that has lost its volume must not initialize a second Vault.
  ["the worker is missing in a cluster with data", "home-1", false, false, 3],
])("waits for the right nodes if %s", async (_, unjoined, isNewCluster, waits, vaultServers) => {
  expect(await waitsOf(unjoined, isNewCluster)).toEqual({
    machineConfig: waits,
    csiController: waits,
    podsAtHome: [waits, waits],
    vaultServers,
  });
});
