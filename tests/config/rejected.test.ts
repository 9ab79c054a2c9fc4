import { validate } from "../../platform/settings/validate";
import { settingsInput } from "../support/settings";
import { rejections } from "./rejections";

describe("validate", () => {
  test.each(rejections)("rejects %s", (_condition, overrides, expected) => {
    const { problems, settings } = validate(settingsInput(overrides));
    expect(problems.map(({ path, message }) => `${path}: ${message}`)).toEqual(expected);
    expect(expected).not.toEqual([]);
    expect(settings).toBeUndefined();
  });
});

test("each condition is in the table once", () => {
  const conditions = rejections.map(([condition]) => condition);
  expect(conditions).toHaveLength(new Set(conditions).size);
});
