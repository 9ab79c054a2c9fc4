import type { Plan } from "../../cli/deploy/guard/plan";
import { removeGatekeeperPolicies } from "../../cli/deploy/up/gatekeeperPolicies";
import type { JsonObject } from "../../base/json";
import { resourceType } from "../../base/pulumi/resourceTypes";

const ownedBy = (name: string, apiVersion?: string): JsonObject => ({
  metadata: { name, ownerReferences: apiVersion === undefined ? [] : [{ apiVersion }] },
});

const left: Readonly<Record<string, readonly JsonObject[]>> = {
  validatingadmissionpolicybindings: [
    ownedBy("gatekeeper-needsteam-pods", "constraints.gatekeeper.sh/v1beta1"),
    ownedBy("gatekeeper-by-hand"),
  ],
  validatingadmissionpolicies: [
    ownedBy("gatekeeper-needsteam", "templates.gatekeeper.sh/v1beta1"),
    ownedBy("other", "example.org/v1"),
  ],
};

/** @param actions by the type of a resource of the feature @returns the deleted objects, and the printed lines */
async function afterRun(
  actions: Readonly<Record<string, string>>,
  list = (plural: string): readonly JsonObject[] => left[plural] ?? [],
): Promise<{ readonly removed: readonly string[]; readonly said: readonly string[] }> {
  const [removed, said]: [string[], string[]] = [[], []];
  const lastPart = (path: string): string => path.replace(/.*\//, "");
  const cluster = {
    list: (path: string) => Promise.resolve(list(lastPart(path))),
    remove: (path: string) => Promise.resolve(removed.push(lastPart(path))),
  };
  const context = {
    administrator: () => Promise.resolve({ cluster }),
    progress: { say: (line: string) => said.push(line) },
  };
  const resources = Object.entries(actions).map(([type, action]) => ({
    urn: `urn:pulumi:main::hybrid::hybrid:feature:admission$${type}::main-admission`,
    type,
    action,
  }));
  await removeGatekeeperPolicies(context as never, { resources } as unknown as Plan);
  return { removed, said };
}

const { release } = resourceType;

it.each([
  ["switches Gatekeeper off", { [release]: "delete" }],
  ["updates admission after Gatekeeper was switched off", { policy: "update" }],
  ["follows one that was killed after the deployment", { policy: "same" }],
])("deletes only what Gatekeeper has generated, in a run that %s", async (_, actions) => {
  expect(await afterRun(actions)).toEqual({
    removed: ["gatekeeper-needsteam-pods", "gatekeeper-needsteam"],
    said: [expect.stringContaining("gatekeeper-needsteam-pods, gatekeeper-needsteam")],
  });
});

it.each([
  ["keeps Gatekeeper", { [release]: "same", policy: "update" }],
  ["has no admission", {}],
])("deletes nothing in a run that %s", async (_, actions) => {
  expect(await afterRun(actions)).toEqual({ removed: [], said: [] });
});

it("leaves the policies of a Gatekeeper that the owner has installed", async () => {
  const withOwn = (plural: string) => left[plural] ?? [ownedBy("gatekeeper-audit")];
  expect(await afterRun({ policy: "update" }, withOwn)).toEqual({ removed: [], said: [] });
});

const unreachable = (): never => {
  throw new Error("no API server answers");
};

it("warns if it cannot look after it has removed Gatekeeper", async () => {
  const { said } = await afterRun({ [release]: "delete" }, unreachable);
  expect(said).toEqual([expect.stringContaining("may still refuse objects: no API server")]);
});

it("warns if it cannot look in a later run, without claiming that the cluster has had Gatekeeper", async () => {
  const { said } = await afterRun({ policy: "update" }, unreachable);
  expect(said).toEqual([
    expect.stringMatching(/^warning: if this cluster has had Gatekeeper, .*: no API server/),
  ]);
});

it("warns if it has found policies, and cannot go on", async () => {
  const { said } = await afterRun({ policy: "same" }, (plural) => left[plural] ?? unreachable());
  expect(said).toEqual([expect.stringContaining("may still refuse objects: no API server")]);
});
