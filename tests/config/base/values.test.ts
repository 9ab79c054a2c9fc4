import { runInNewContext } from "node:vm";
import * as pulumi from "@pulumi/pulumi";
import { mergeJson, valueAt as jsonAt } from "../../../base/json";
import { isPlainObject, mergeValues, valueAt } from "../../../base/values";

describe("mergeValues", () => {
  it("merges maps, replaces other values and removes null", () => {
    const base = { map: { kept: 1, replaced: 1, removed: 1 }, list: [1, 2], text: "a" };
    const over = { map: { replaced: 2, removed: null, added: { deep: 3 } }, list: [3] };
    expect(mergeValues(base, over)).toEqual({
      map: { kept: 1, replaced: 2, added: { deep: 3 } },
      list: [3],
      text: "a",
    });
  });

  it("does not merge Pulumi outputs", () => {
    const output = pulumi.output("value");
    expect(mergeValues({ a: { b: 1 } }, { a: { hash: output } })).toEqual({
      a: { b: 1, hash: output },
    });
  });

  it.each([mergeValues, mergeJson])("removes a null below a key that the base lacks", (merge) => {
    expect(merge({}, { a: { b: null } })).toStrictEqual({ a: {} });
  });
});

describe("valueAt", () => {
  it.each([valueAt, jsonAt])(
    "finds a key named like a method only if the object has it",
    (read) => {
      expect(read({}, "constructor")).toBeUndefined();
      expect(read({ labels: { constructor: "a" } }, "labels", "constructor")).toBe("a");
    },
  );
});

it.each<[string, boolean, unknown]>([
  ["an object with the key constructor", true, { constructor: "a" }],
  ["an object without a prototype", true, Object.create(null)],
  ["an object of another realm", true, runInNewContext("({})")],
  ["an Output", false, pulumi.output({})],
  ["a list", false, []],
  ["null", false, null],
])("isPlainObject of %s is %s", (_, expected, value) => {
  expect(isPlainObject(value)).toBe(expected);
});
