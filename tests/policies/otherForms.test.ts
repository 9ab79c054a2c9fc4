import { rulesConfiguration } from "../../policies/engine/stackConfiguration";
import { otherForms } from "../config/otherForms";
import { settingsInput } from "../support/settings";

function settingsOfPack(overrides: object): object {
  const sections = Object.entries(settingsInput(overrides));
  return rulesConfiguration(
    Object.fromEntries(sections.map(([key, value]) => [`hybrid:${key}`, JSON.stringify(value)])),
  );
}

it.each(otherForms)("the pack reads %j as its clean form", (written, clean) => {
  expect(settingsOfPack(written)).toEqual(settingsOfPack(clean));
});
