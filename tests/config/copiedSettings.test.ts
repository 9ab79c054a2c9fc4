import { copyProblems } from "../../config/pulumi/copiedSettings";
import { parseStackFile } from "../../config/stackText";
import { validate } from "../../config/validate";
import { features } from "../../features";
import { completeNames, completeText, exampleNames, exampleText } from "../support/examples";

it.each([
  ...exampleNames.map((name) => [name, exampleText(name)]),
  ...completeNames.map((name) => [name, completeText(name)]),
])("accepts a valid change in a copy of the validated settings of %s", (_, text) => {
  const { settings } = validate(parseStackFile(text, features).sections, features);
  if (settings === undefined) throw new Error("invalid example");
  const network = { ...settings.network, adminCidrs: ["203.0.113.99/32"] };
  expect(copyProblems({ ...settings, network }, true)).toEqual([]);
});
