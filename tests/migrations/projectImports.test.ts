import { requireCurrentImports } from "../../cli/backups/state/requiredEdits";
import { messageOf } from "../../base/messageOf";
import { removedExports } from "../../migrations/project/removedImports";
import * as api from "../../api";
import { closeFakes, fakeProject } from "../support/fakeCluster";

/* `tests/cli/state/sheetAccess.test.ts` runs the commands. */

afterEach(closeFakes);

const clone = { "api.ts": "", "components/hybridCluster/index.ts": "" };

/** The lines that name a file. */
function refusals(files: Readonly<Record<string, string>>): readonly string[] {
  try {
    requireCurrentImports(fakeProject(files));
    return [];
  } catch (error) {
    return messageOf(error).match(/(?<=^ {2}).*/gm) ?? [messageOf(error)];
  }
}

it.each([
  [
    'import { chart } from "hybrid/config/gatewayApiChart"; chart();',
    /^custom\/index.ts: imports "hybrid\/config\/gatewayApiChart", which is removed. Fix: .*copy the code/,
  ],
  ['import "hybrid/config/validate";', /Fix: use loadConfig of "hybrid"/],
  ['export * from "hybrid/catalog/cilium";', /imports "hybrid\/catalog\/cilium"/],
  ['export default () => import("hybrid/catalog");', /imports "hybrid\/catalog"/],
  [
    'import { App, features as all } from "hybrid"; new App(all);',
    /imports features from "hybrid", which is removed. Fix: import it from "hybrid\/features"/,
  ],
  ['import * as own from "hybrid"; new own.CertManager();', /imports CertManager from "hybrid"/],
  [
    'import { CertManager } from "../api"; new CertManager();',
    /imports CertManager from "..\/api"/,
  ],
  [
    'import { publicRoute } from "../components/publicRoute"; publicRoute();',
    /Fix: import it from "hybrid\/components\/publicRoute"$/,
  ],
  [
    'import "../released/components/publicRoute";',
    /import it from "hybrid\/components\/publicRoute"/,
  ],
])("names the file and the replacement for: %s", (code, line) => {
  expect(refusals({ ...clone, "custom/index.ts": code })).toEqual([expect.stringMatching(line)]);
});

it.each([
  'import { App } from "hybrid"; import "hybrid/config/planning/topology"; new App();',
  'import type { Settings } from "hybrid/config/settings"; export let all: Settings;',
  'import { Settings } from "hybrid/config/settings"; export let all: Settings;',
  '// require("hybrid/catalog")\n/* require("hybrid/catalog") */ export const a = 1;',
  'import { HybridCluster } from "../components/hybridCluster"; new HybridCluster();',
  'import "hybrid-cloud/catalog"; import "./missing";',
  "this is no code",
])("stops no restore for: %s", (code) => {
  const unused = { "custom/old.ts": 'import "hybrid/catalog";' };
  expect(refusals({ ...clone, ...unused, "custom/index.ts": code })).toEqual([]);
});

it("follows the owner's modules, also in a cycle and in a folder that a clone would have", () => {
  expect(
    refusals({
      "index.ts": 'import "./config";',
      "config/index.ts": 'import "../index"; import "./more";',
      "config/more.ts": 'import "hybrid/catalog";',
    }),
  ).toEqual([expect.stringMatching(/^config\/more.ts: imports "hybrid\/catalog"/)]);
});

it("gives the index.ts of 0.2.0 one fix", () => {
  const index = `
import { EtcdSnapshots } from "./components/etcdSnapshots";
import { PersistentAuth } from "./components/persistentAuth";
import { loadConfig } from "./config/load";
new EtcdSnapshots(loadConfig(), new PersistentAuth());`;
  expect(refusals({ ...clone, "index.ts": index })).toEqual([
    expect.stringMatching(/^index.ts: is the program of hybrid 0.2.0.*export = hybridStack\(\);$/),
  ]);
});

it("knows exactly the values that 0.8.0 exported and today's package lacks", () => {
  const of080 =
    `hybridStack features App EtcdSnapshots createFeatures GaleraDns guardChanges GpuInference homeAccess
    HybridCluster setMocks PersistentAuth CertManager ClusterNetwork ClusterStorage sharedGateway ProviderDns
    TalosNode Vault vendorProviders gatewayApiChart loadConfig`.split(/\s+/);
  expect(Object.keys(removedExports).toSorted()).toEqual(
    of080.filter((name) => !(name in api)).toSorted(),
  );
});
