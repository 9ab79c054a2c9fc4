import { writeFileSync } from "node:fs";
import path from "node:path";
import { readStackFileAt, sharedStackFileAt } from "../../../platform/stackFile/stackFile";
import { closeFakes, fakeProject } from "../../support/fakeCluster";

afterEach(closeFakes);

it("parses a stack file once, and again after an edit", () => {
  const file = path.join(
    fakeProject({ "Pulumi.main.yaml": "config: { a:b: 1 }" }),
    "Pulumi.main.yaml",
  );
  expect(sharedStackFileAt(file)).toBe(sharedStackFileAt(file));
  // An owner's code can edit what the released function returns.
  readStackFileAt(file).yaml.document.delete("config");
  for (const read of [readStackFileAt, sharedStackFileAt])
    expect(read(file).yaml.document.has("config")).toBe(true);
  writeFileSync(file, "config: { a:b: 2 }");
  expect(sharedStackFileAt(file).config).toEqual({ "a:b": 2 });
});
