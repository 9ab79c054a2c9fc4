import { edited } from "./problems/fixes/edits";
import { printedProblems, stackText } from "./problems/fixes/faultyFiles";

const valid = `${stackText({ gateway: { hostnames: ["*.example.org"] } })}encryptionsalt: v1:x\n`;
const missingDot = ["mail.example.net.", "mail.example.net"] as const;

it.each<[string, ...(readonly [string, string])[]]>([
  ["a prefix, without the wildcard that lacks its zone", ["hybrid:dns", "hybird:dns"]],
  ["a prefix and a value", ["hybrid:dns", "hybird:dns"], missingDot],
  ["a section and a number", ["hybrid:nodes", "hybrid:node"], ["vmId: 2101", "vmId: 02101"]],
  [
    "keys at four levels and a value",
    ["config:", "Config:"],
    ["hybrid:dns", "hybrid:dsn"],
    ["zones:", "zone:"],
    ["records:", "recods:"],
    missingDot,
  ],
])("one message has all edits for typing errors in %s", (_, ...faults) => {
  const text = faults.reduce((file, [right, wrong]) => file.replace(right, wrong), valid);
  const problems = printedProblems(text);
  expect(problems).toHaveLength(faults.length);
  const result = problems.reduce((file, { fix }) => {
    const [, line, sentence = fix] = /^in line (\d+) of Pulumi\.mine\.yaml, (.*)$/.exec(fix) ?? [];
    return edited(file, Number(line), sentence);
  }, text);
  expect(result.replaceAll('"', "")).toBe(valid.replaceAll('"', ""));
});

it("does not report an encrypted value in a misspelt section", () => {
  const text = stackText({ certificates: { email: { secure: "v1:x" } } });
  expect(printedProblems(text.replace("hybrid:cert", "hybird:cert"))).toHaveLength(1);
});
