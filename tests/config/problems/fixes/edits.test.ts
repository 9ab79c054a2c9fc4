import { parseStackFile } from "../../../../platform/stackFile/stackText";
import { leafPaths } from "../../../../config/file/configKeys";
import { valueAtPath } from "../../../../base/values";
import { edited, isExact } from "./edits";
import { faultyFiles, printedProblems, stackText } from "./faultyFiles";

/** All values of a file, wherever they are. */
function valuesIn(text: string): readonly unknown[] {
  const content: unknown = parseStackFile(text).yaml.document.toJS();
  return leafPaths(content).map((path) => valueAtPath(content, path));
}

/** An entry gets another index when an earlier one is removed. */
const withoutIndices = (text: string): string => text.replaceAll(/\[\d+\]/g, "[]");

/** After these fixes, the owner has to decide on memory, roles or groups. */
const needMoreChoices = ["a GPU on a control plane", "groups for an unknown policy"];

// These files belong to no stack yet, so every fix is an edit.
it.each(faultyFiles())("each printed edit fixes $fault", ({ fault, text }) => {
  const problems = printedProblems(text);
  expect(problems).not.toEqual([]);
  const before = problems.map(({ message }) => withoutIndices(message));
  for (const { path, message, fix } of problems) {
    const steps = fix.split(/; (?=in line)/).map((step) => {
      const [, line, sentence = step] =
        /^in line (\d+) of Pulumi\.mine\.yaml, (.*)$/.exec(step) ?? [];
      return { line: Number(line), sentence };
    });
    // From the end of the file, so that the other lines keep their numbers.
    const result = steps
      .toSorted((one, other) => other.line - one.line)
      .reduce((file, step) => edited(file, step.line, step.sentence, path), text);
    const after = printedProblems(result).map((problem) => withoutIndices(problem.message));
    const same = (one: string): boolean => one === withoutIndices(message);
    expect({ fix, left: after.filter(same) }).toEqual({ fix, left: before.filter(same).slice(1) });
    if (/, (rename \S+ to|indent) /.test(fix)) {
      expect(valuesIn(result).toSorted()).toEqual(valuesIn(text).toSorted());
    }
    const isOnlyFault = problems.length === 1 && !needMoreChoices.includes(fault);
    if (isOnlyFault && steps.every(({ sentence }) => isExact(sentence))) {
      expect({ fix, after }).toEqual({ fix, after: [] });
    }
  }
});

describe("the fix in the file of an existing stack", () => {
  const text = `${stackText({ certificates: { environment: "stagin" } })}encryptionsalt: v1:x\n`;
  const edit =
    /^in line \d+ of Pulumi\.mine\.yaml, set hybrid:certificates\.environment to "staging"$/;

  it("is a command for that stack", () => {
    expect(printedProblems(text).map(({ fix }) => fix)).toEqual([
      "pulumi config set --stack mine --path hybrid:certificates.environment staging",
    ]);
  });

  it.each([
    ["store a misread number", /vmId: 2101/, "vmId: 02101"],
    ["fail at a duplicate key", /cores: 4/, "cores: 4\n      cores: 4"],
    ["fail at JSON text", /email: .*\n.*/, `'{"email": "a@example.org", "environment": "stagin"}'`],
  ])("is an edit if the command would %s", (_, from, to) => {
    expect(printedProblems(text.replace(from, to)).at(-1)?.fix).toMatch(edit);
  });
});
