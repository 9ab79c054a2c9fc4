import type { RestoreRun } from "../../../cli/commands/restore/context";
import { guardRestore } from "../../../cli/commands/restore/machines";
import type { PlannedResource } from "../../../cli/deploy/guard/plan";
import { extended } from "../../../cli/stack/context";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { fakeContext, fakeMachine } from "../../support/runHybrid";

const urnOf = (type: string): string => `urn:pulumi:test::hybrid::${type}::blog`;
const deleted = (type: string, more: object = {}): PlannedResource => ({
  urn: urnOf(type),
  type,
  name: "blog",
  action: "delete",
  isImported: false,
  changed: [],
  before: {
    type,
    inputs: {},
    isProtected: false,
    retainOnDelete: false,
    dependencies: [],
    propertyDependencies: {},
    hooks: [],
    ...more,
  },
});
const app = [
  deleted(resourceType.app),
  deleted(resourceType.claim, { parent: urnOf(resourceType.app), retainOnDelete: true }),
];

function guarded(resources: readonly PlannedResource[], input: string, yes = false) {
  const context = fakeContext({}, fakeMachine({ isTerminal: true, input }));
  const run = extended(context, { consent: { yes, otherwise: "" } }) as unknown as RestoreRun;
  return guardRestore(run, { stack: "test", resources });
}

describe("the plan guard of a restore", () => {
  it("accepts the removal of an application with a volume only after a yes", async () => {
    await expect(guarded(app, "yes\n")).resolves.toBeUndefined();
    await expect(guarded(app, "no\n")).rejects.toThrow("not confirmed");
  });

  it("refuses it with --yes, and names a command that runs during a restore", async () => {
    await expect(guarded(app, "", true)).rejects.toThrow("run 'hybrid restore' on a terminal");
  });

  it("refuses the deletion of a volume, whatever the answer", async () => {
    await expect(guarded([...app, deleted(resourceType.volume)], "yes\n")).rejects.toThrow(
      "REFUSED",
    );
  });
});
