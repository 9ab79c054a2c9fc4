import { secretsComeFromComponents } from "../../../policies/rules/secrets/secretsComeFromComponents";
import { unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { manifest } from "../subjects";

/** A project of an owner, with values in its sources. */
jest.mock("../../../base/root", () => {
  const { mkdirSync, mkdtempSync, rmSync, writeFileSync } =
    jest.requireActual<typeof import("node:fs")>("node:fs");
  const { tmpdir } = jest.requireActual<typeof import("node:os")>("node:os");
  const root = mkdtempSync(`${tmpdir()}/hybrid-owner-`);
  for (const folder of ["apps", "tests"]) mkdirSync(`${root}/${folder}`);
  writeFileSync(`${root}/apps/mine.ts`, 'export const typed = "typed in the source";\n');
  writeFileSync(`${root}/Pulumi.prod.yaml`, "config:\n  hybrid:mine: typed in the stack file\n");
  writeFileSync(`${root}/tests/mine.test.ts`, 'export const typed = "only in a test";\n');
  afterAll(() => {
    rmSync(root, { recursive: true });
  });
  return { packageDirectory: root, projectDirectory: () => root };
});

const secret = (fields: Readonly<Record<string, unknown>>) =>
  manifest("core/v1:Secret", "s", fields, "apps");
const inClear = (key: string, file: string): string =>
  `Secret 'apps/s': ${key} is in clear in ${file}, expected a secret of the stack`;
const base64 = (text: string): string => Buffer.from(text).toString("base64");

describeRule(secretsComeFromComponents, {
  accepts: [
    {
      of: "an encrypted value of the stack file",
      resources: [secret({ stringData: { password: "from pulumi config set --secret" } })],
    },
    {
      of: "a user name of the source",
      resources: [secret({ stringData: { username: "typed in the source" } })],
    },
    {
      of: "a value that only tests contain",
      resources: [secret({ stringData: { password: "only in a test" } })],
    },
    {
      of: "unknown values, which come from resources",
      resources: [secret({ stringData: unknown }), secret({ data: { password: unknown } })],
    },
    {
      of: "a Secret of the program's own components",
      resources: [
        {
          ...secret({ stringData: { password: "typed in the source" } }),
          parent: { type: "hybrid:dns:GaleraDns", name: "dns" },
        },
      ],
    },
    { of: "a ConfigMap", resources: [manifest("core/v1:ConfigMap", "c", { data: { a: "b" } })] },
  ],
  reports: [
    {
      of: "a literal of the source, in an owner's own component too",
      resources: [
        {
          ...secret({ stringData: { password: "typed in the source" } }),
          parent: { type: "hybrid:apps:Mine", name: "mine" },
        },
      ],
      findings: [inClear("stringData.password", "apps/mine.ts")],
    },
    {
      of: "an encoded literal",
      resources: [secret({ data: { anything: base64("typed in the source") } })],
      findings: [inClear("data.anything", "apps/mine.ts")],
    },
    {
      of: "a plain value of the stack file",
      resources: [secret({ stringData: { token: "typed in the stack file" } })],
      findings: [inClear("stringData.token", "Pulumi.prod.yaml")],
    },
  ],
  leavesUnchecked: [],
});
