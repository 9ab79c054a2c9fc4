import fc from "../../support/properties";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import { nearest } from "../../../base/nearest";
import { validParts } from "../../../config/sections/values/validParts";
import { settingsSchema } from "../../../platform/settings/schema";
import { validate } from "../../../platform/settings/validate";
import { settings, settingsInput } from "../../support/settings";

describe("validParts", () => {
  test("returns all settings if they are valid", () => {
    expect(validParts(settingsSchema, settingsInput())).toEqual(settings());
  });

  test("omits invalid values and keeps the indices of lists", () => {
    const draft = validParts(
      settingsSchema,
      settingsInput({ nodes: ["invalid", settings().nodes[1]], network: { podCidr: "10.244" } }),
    );
    expect(draft).toEqual({
      ...settings(),
      network: { ...settings().network, podCidr: undefined },
      nodes: [undefined, settings().nodes[1]],
    });
  });

  test("returns the parsed settings if and only if they are valid", async () => {
    const section = fc.constantFrom(...Object.keys(settingsSchema.shape));
    await fc.assert(
      fc.property(section, fc.jsonValue(), (key, value) => {
        const input = { ...settingsInput(), [key]: value };
        const parsed = settingsSchema.safeParse(cleanForm(settingsSchema, input));
        if (parsed.success) expect(validParts(settingsSchema, input)).toEqual(parsed.data);
        else expect(validate(input).problems).not.toEqual([]);
      }),
    );
  });
});

describe("nearest", () => {
  test.each([
    ["podCIDR", "podCidr"],
    ["cpx32", "cpx31"],
    ["galera", undefined],
  ])("of %s is %s", (name, expected) => {
    expect(nearest(name, ["podCidr", "serviceCidr", "cpx31", "network"])).toBe(expected);
  });
});
