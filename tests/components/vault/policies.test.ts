import { policies, policyNames, policyText } from "../../../components/vault/policies";
import { vaultRoles } from "../../../config/sections/vault";
import { blocksOf, parseHcl } from "../../support/hcl";

const capabilities = (name: keyof typeof policies): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    [...blocksOf(parseHcl(policyText(name)), "path")].map(([path, { attributes }]) => [
      path,
      attributes?.["capabilities"],
    ]),
  );

describe("Vault policies", () => {
  it.each(policyNames)("renders %s as valid HCL", (name) => {
    expect(capabilities(name)).toEqual(policies[name]);
  });

  it("grant access to the recovery key only to admin", () => {
    const grantsBreakGlass = (path: string): boolean =>
      path === "*" || path.startsWith("break-glass");
    const holders = policyNames.filter((name) =>
      Object.keys(policies[name]).some(grantsBreakGlass),
    );
    expect(holders).toEqual(["admin"]);
  });

  it("grant sudo only to configuration and admin", () => {
    const holders = policyNames.filter((name) => policyText(name).includes('"sudo"'));
    expect(holders).toEqual(["configuration", "admin"]);
  });

  it("let External Secrets read values but not list them", () => {
    expect(capabilities("reader")).toEqual({ "services/data/*": ["read"] });
  });

  it("let seeder delete nothing", () => {
    expect(policyText("seeder")).not.toMatch(/delete|destroy|sudo|list/);
  });

  it("let viewer read no values", () => {
    expect(policyText("viewer")).not.toContain("/data/");
  });

  it("exist for every group in the stack file", () => {
    expect(policyNames).toEqual(expect.arrayContaining([...vaultRoles]));
  });
});
