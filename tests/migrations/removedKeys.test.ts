import { validate } from "../../platform/settings/validate";
import { rulesConfiguration } from "../../policies/engine/stackConfiguration";
import { settingsInput } from "../support/settings";

describe("a stack file with hybrid:policy.volumes", () => {
  const policy = { volumes: [{ resource: "release 'a'", count: 2 }], budget: { storageEuros: 9 } };
  const sections = { ...settingsInput(), policy };

  it("stops a deployment, and names its replacement", () => {
    expect(validate(sections).problems).toEqual([
      expect.objectContaining({
        path: "policy.volumes",
        message: expect.stringContaining("hybrid:hetznerVolumes") as unknown,
        fix: "pulumi config rm --path hybrid:policy.volumes",
      }),
    ]);
  });

  it("stops no restore, and keeps its other settings", () => {
    const { settings, warnings } = validate(sections, undefined, { goesOn: true });
    expect(settings?.policy?.budget).toEqual(policy.budget);
    expect(warnings.map(({ path }) => path)).toContain("policy.volumes");
    expect(rulesConfiguration({ "hybrid:policy": JSON.stringify(policy) })).toMatchObject({
      "monthly-cost-is-within-budget": { storageBudgetEuros: 9 },
    });
  });
});
