import { podsCanBeScheduled } from "../../../policies/rules/placement/podsCanBeScheduled";
import { exempting } from "../../support/packVerdict";
import { claimText, componentWith, exactly, foundIn } from "../../support/renderedClaims";
import { type Subject, violationsOf } from "../../support/violationsOf";
import { compliantCluster } from "../subjects";

/* The limits of YAML. `lab/tests/chartDownloads.test.ts` and `chartRendering.test.ts` have the faults of charts. */

const repeated = (count: number, text: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => text(index)).join("");

const group = (yaml: string): readonly Subject[] =>
  componentWith("kubernetes:yaml/v2:ConfigGroup", { yaml });
const groupWithoutV2 = (yaml: string): readonly Subject[] => [
  { type: "kubernetes:yaml:ConfigGroup", name: "notes", inputs: { yaml } },
];

describe.each([
  ["yaml.v2", group],
  ["yaml", groupWithoutV2],
])("a ConfigGroup of %s", (_, subjects) => {
  it("can use one anchor 200 times", async () => {
    const yaml = `kind: Service\nports:\n- &p UDP\n${"- *p\n".repeat(200)}${claimText("a", "120Gi")}`;
    expect(await foundIn(...subjects(yaml))).toEqual(exactly("a 120Gi"));
  });

  const doubled = (line: (earlier: string) => string): string =>
    `a0: &a0 { a: b }\n${repeated(40, (index) => `a${index + 1}: &a${index + 1} ${line(`*a${index}`)}\n`)}`;
  it.each([
    ["has 1001 objects", "---\nkind: Service\n".repeat(1_001)],
    ["has 1001 objects", `kind: List\nitems:\n${"- { kind: Service }\n".repeat(1_001)}`],
    ["more than 10 MiB", `kind: ${"a".repeat(10 * 2 ** 20)}`],
    ["aliases expanded", doubled((alias) => `[${alias}, ${alias}]`)],
    ["aliases expanded", doubled((alias) => `{ <<: [${alias}, ${alias}] }`)],
    ["aliases expanded", "a: &a [*a]"],
  ])("fails the preview with '%s'", async (problem, yaml) => {
    const { failures } = await foundIn(...subjects(yaml));
    expect(failures).toEqual([expect.stringContaining(problem)]);
  });
});

it("a rule prints 21 findings of one resource with the number of the others, and skips exempt ones", async () => {
  const pod = (index: number): string =>
    `---\nkind: Pod\nmetadata: { name: p${index} }\nspec: { nodeSelector: { disk: none } }\n`;
  const program = [...compliantCluster, ...group(repeated(30, pod))];
  const { violations } = await violationsOf(
    podsCanBeScheduled,
    program,
    exempting("Pod 'default/p0'"),
  );

  expect(violations).toHaveLength(21);
  expect(violations.at(-1)).toMatch(/^Pod 'default\/p21': .*and 8 more findings/);
});
