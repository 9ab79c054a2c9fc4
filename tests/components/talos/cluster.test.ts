import { withDeployedAdmission } from "../../../components/talosNode/machineConfig/cluster";
import { serializeDocument } from "../../../components/talosNode/machineConfig/document";
import { nodeDocuments } from "../../../components/talosNode/machineConfig/machineDocuments";
import { type Json, mergeJson, valueAt } from "../../../base/json";
import { upgradeVariable, wholeUpgradeVariable } from "../../../config/run/repairRun";
import { replaceVariable } from "../../../config/run/replaceRun";
import { restoreVariable } from "../../../config/run/restoreRun";
import { patchesOf } from "../../../config/deployed/state/nodes";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { Settings } from "../../../config/sections/settings";
import { settings } from "../../support/settings";

function documentsOf(hetznerVolumes: Settings["hetznerVolumes"]): readonly object[] {
  const stack = { ...settings(), hetznerVolumes };
  const node = stack.nodes.find(({ role }) => role === "controlplane");
  if (node === undefined) throw new Error("the stack has no control plane");
  return nodeDocuments(stack, node, clusterMtu(stack.sites));
}

const textsOf = (documents: readonly object[]): string[] => documents.map(serializeDocument);

const wanted = documentsOf({ "team/hcloud-xfs": { count: 1, totalGiB: 10 } });
const withOneClass = textsOf(documentsOf({}));
const withoutLimits = textsOf(
  (wanted as readonly Json[]).map((patch) =>
    valueAt(patch, "cluster", "apiServer") === undefined
      ? patch
      : mergeJson(patch, { cluster: { apiServer: { admissionControl: null } } }),
  ) as readonly object[],
);

const { env } = process;
afterEach(() => (process.env = env));

function sentWith(variables: Record<string, string>, configPatches: string[]): string[] {
  process.env = { ...env, ...variables };
  return textsOf(withDeployedAdmission(wanted, () => patchesOf({ configPatches })));
}

describe("the admission configuration of the API servers", () => {
  it.each<Record<string, string>>([{ [replaceVariable]: "vps-0" }, { [upgradeVariable]: "{}" }])(
    "stays as it is deployed in a run with %j, which deploys no quota",
    (variables) => {
      expect(sentWith(variables, withoutLimits)).toEqual(withoutLimits);
      expect(sentWith(variables, withOneClass)).toEqual(withOneClass);
      expect(sentWith(variables, [])).toEqual(textsOf(wanted));
    },
  );

  it.each<Record<string, string>>([
    {},
    { [restoreVariable]: "true" },
    { [upgradeVariable]: "{}", [wholeUpgradeVariable]: "true" },
  ])("follows the settings in a run with %j", (variables) => {
    expect(sentWith(variables, withoutLimits).join()).toContain("hcloud-xfs.storageclass");
  });
});
