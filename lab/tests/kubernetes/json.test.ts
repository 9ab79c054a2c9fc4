import { type Json, mergeJson } from "../../../base/json";

it.each<[string, Json, Json, Json]>([
  ["merge maps", { a: { b: 1, c: 2 } }, { a: { c: 3 } }, { a: { b: 1, c: 3 } }],
  ["replace lists", { a: [1, 2] }, { a: [3] }, { a: [3] }],
  ["remove what is null", { a: 1, b: 2 }, { a: null }, { b: 2 }],
  ["accept any key", {}, { ["__proto__"]: "" }, { ["__proto__"]: "" }],
  ["replace a map by a text", { a: { b: 1 } }, { a: "text" }, { a: "text" }],
])("the values of a release %s", (_, defaults, values, result) => {
  expect(mergeJson(defaults, values)).toEqual(result);
});
