import { readFileSync } from "node:fs";
import { compileFunction } from "node:vm";
import { type JavaScriptValue, Struct, Value } from "google-protobuf/google/protobuf/struct_pb";
import fc from "../support/properties";

type Plain = Record<string, JavaScriptValue>;

/** A copy of the library's class with its own global names. The imported one has the shortcuts, as in every test. */
function libraryStruct(): typeof Struct {
  const file = require.resolve("google-protobuf/google/protobuf/struct_pb");
  const [proto, exported] = [{}, {}];
  const names = ["require", "exports", "globalThis", "proto", "COMPILED"];
  const values = [require, exported, { proto }, proto, true];
  Reflect.apply(compileFunction(readFileSync(file, "utf8"), names), undefined, values);
  return (exported as { Struct: typeof Struct }).Struct;
}

const Library = libraryStruct();
const bytesOf = (struct: Struct): Buffer => Buffer.from(struct.serializeBinary());

/** The JSON shows the order of the keys. */
const viewsOf = (struct: Struct): readonly unknown[] => [
  struct.toJavaScript(),
  JSON.stringify(struct.toJavaScript()),
  bytesOf(struct),
  struct.toObject(),
  bytesOf(struct.clone()),
];

it("compares two implementations", () => {
  const [ours, theirs] = [Struct, Library].map((one) => String(Reflect.get(one, "fromJavaScript")));
  expect(ours).not.toBe(theirs);
});

it("gives the values and the bytes of the library, in any order of the received keys", async () => {
  const objects = fc.dictionary(fc.string(), fc.jsonValue({ stringUnit: "binary" }));
  const edges = {
    "": "",
    b: [0, -0, NaN, false, null, [], {}],
    10: 1,
    9: 2,
    ["__proto__"]: { a: 1 },
  };
  const property = fc.property(objects, (generated) => {
    const plain = generated as Plain;
    expect(viewsOf(Struct.fromJavaScript(plain))).toEqual(viewsOf(Library.fromJavaScript(plain)));
    const entries = Object.entries(plain).map(([key, value]) => ({ [key]: value }));
    const bytes = Buffer.concat(entries.map((one) => bytesOf(Library.fromJavaScript(one))));
    expect(viewsOf(Struct.deserializeBinary(bytes))).toEqual(
      viewsOf(Library.deserializeBinary(bytes)),
    );
  });
  await fc.assert(property, { examples: [[edges], [{}]] });
});

it("keeps a change by the library's methods", () => {
  const struct = Struct.fromJavaScript({ a: { b: 1 } });
  struct
    .getFieldsMap()
    .get("a")
    ?.getStructValue()
    ?.getFieldsMap()
    .set("c", Value.fromJavaScript([[]]));
  expect(Struct.deserializeBinary(bytesOf(struct)).toJavaScript()).toEqual({
    a: { b: 1, c: [[]] },
  });
});

it.each<unknown[]>([[undefined], [Array(1)], [1n], [Number]])(
  "rejects %p as the library does",
  (value) => {
    for (const one of [Struct, Library])
      expect(() => one.fromJavaScript({ value } as Plain)).toThrow("Unexpected struct type.");
  },
);
