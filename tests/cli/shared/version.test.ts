import { isOlder, versionIn } from "../../../cli/shared/version";

it.each([
  ["3.99.0", "3.259.0", true],
  ["3.259.0", "3.259.0", false],
  ["3.14", "3.14.0", false],
  ["3.260.1", "3.259.9", false],
  ["3.259.0", "4.0.0", true],
])("version %s is older than %s: %s", (version, other, expected) => {
  expect(isOlder(versionIn(version) ?? [], versionIn(other) ?? [])).toBe(expected);
});

it("finds the version in the output of a tool", () => {
  expect(versionIn("Client:\n\tTag: v1.13.9\n")).toEqual([1, 13, 9]);
  expect(versionIn("command not found")).toBeUndefined();
});
