import { defaultVersions } from "../../../catalog/images";
import { exitCode } from "../../../cli/health/checks/runChecks";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { newestTalos, talosctlFor } from "../../../catalog/talosVersions";
import { stateText } from "../../support/fakePulumi";
import { ran } from "../../support/runHybrid";
import { checkContext, type ContextInput, runCheck } from "./checkContext";

/** A stack file without a version of Talos, and a state with this one. */
function deployed(
  talosVersion: string,
  kubernetesVersion: string = defaultVersions.kubernetes,
): ContextInput {
  const inputs = { cluster: { talosVersion, kubernetesVersion } };
  const stdout = stateText([{ urn: "cluster", type: resourceType.hybridCluster, inputs }]);
  return { origin: "http://127.0.0.1:1", pulumi: () => ({ stdout }) };
}

it.each([
  ["v1.13.9", "warning", "v1.13.9: security updates for 1.13 ended on 2026-12-23"],
  ["v1.14.0", "warning", `v1.14.0, the newest known patch release is ${newestTalos}`],
  [newestTalos, "ok", newestTalos],
])(
  "reports the support of the deployed Talos %s as %s, with the exit code 0",
  async (version, outcome, seen) => {
    const found = await runCheck(checkContext(deployed(version)), "support");
    expect([found, exitCode(found)]).toMatchObject([[{ outcome, seen }], 0]);
    expect(found[0]?.fix?.includes(`talosVersion ${newestTalos}`) ?? false).toBe(outcome !== "ok");
  },
);

it("warns of a deployed Kubernetes without security updates", async () => {
  const found = await runCheck(checkContext(deployed(newestTalos, "v1.34.3")), "support");
  expect(found).toMatchObject([
    { subject: "Talos", outcome: "ok" },
    { outcome: "warning", seen: "v1.34.3: security updates for 1.34 ended on 2026-10-27" },
  ]);
});

it("reports the support as unknown if the state cannot be read", async () => {
  const [found] = await runCheck(checkContext({ origin: "http://127.0.0.1:1" }), "support");
  expect(found?.outcome).toBe("unknown");
});

it.each([
  ["v1.13.9", "v1.13.9", "ok"],
  ["v1.13.9", talosctlFor(newestTalos), "ok"],
  [newestTalos, "v1.13.14", "problem"],
  [newestTalos, talosctlFor(newestTalos), "ok"],
])("judges for a cluster with Talos %s the talosctl %s: %s", async (version, stdout, outcome) => {
  const run = () => ran({ code: 0, stdout, stderr: "" });
  const found = await runCheck(checkContext({ ...deployed(version), run }), "versions");
  const talosctl = found.find(({ subject }) => subject === "talosctl");
  expect(talosctl?.outcome).toBe(outcome);
  expect(talosctl?.fix?.includes("hybrid tools --stack ") ?? false).toBe(outcome !== "ok");
});
