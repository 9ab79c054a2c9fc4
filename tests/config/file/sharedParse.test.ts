import { writeFileSync } from "node:fs";
import path from "node:path";
import { readStackFileAt } from "../../../config/file/stackFile";
import { closeFakes, fakeProject } from "../../support/fakeCluster";

afterEach(closeFakes);

it("parses a stack file once, and again after an edit", () => {
  const file = path.join(
    fakeProject({ "Pulumi.main.yaml": "config: { a:b: 1 }" }),
    "Pulumi.main.yaml",
  );
  expect(readStackFileAt(file)).toBe(readStackFileAt(file));
  writeFileSync(file, "config: { a:b: 2 }");
  expect(readStackFileAt(file).config).toEqual({ "a:b": 2 });
});
