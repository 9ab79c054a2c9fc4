import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../base/root";

/* Pulumi's constructor sets the outputs of a resource. The subclass only declares them. */

const source = `
  class Base { constructor() { Object.assign(this, { output: "set" }); } }
  class Resource extends Base {
    readonly output!: string;
    readonly #copy = this.name;
    readonly label = this.#copy + "!";
    constructor(readonly name: string) { super(); }
  }
  console.log(JSON.stringify(new Resource("a")));`;
const expected = { output: "set", name: "a", label: "a!" };

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-fields-"));

afterAll(() => {
  rmSync(directory, { recursive: true, force: true });
});

describe("a declared field keeps the value that the base class has set", () => {
  const file = path.join(directory, "resource.ts");

  it("in the program", () => {
    writeFileSync(file, source);
    const output = execFileSync(process.execPath, ["start.js", file], { cwd: root });
    expect(JSON.parse(output.toString())).toEqual(expected);
  });

  it("in a test", () => {
    writeFileSync(file, source.replace("console.log", "export const text = "));
    expect(JSON.parse(jest.requireActual<{ text: string }>(file).text)).toEqual(expected);
  });

  it("according to tsconfig.json", () => {
    expect(JSON.parse(readFileSync(path.join(root, "tsconfig.json"), "utf8"))).toMatchObject({
      compilerOptions: { useDefineForClassFields: false },
    });
  });
});
