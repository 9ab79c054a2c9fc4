import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isExempt } from "../../policies/engine/exemptions";
import * as registry from "../../policies/rules";
import { exemptionsAreCurrent } from "../../policies/rules/pack/exemptionsAreCurrent";
import { uncheckedValuesAreListed } from "../../policies/rules/pack/uncheckedValuesAreListed";
import { collectUnknowns } from "../../policies/engine/unknown";
import { resourceRule, stackRule } from "../../policies/engine/rule";
import { unknown, violationsOf } from "../support/violationsOf";
import { mutations } from "./mutation/mutations";
import { node } from "./subjects";

const { rules } = registry;
const directory = join(__dirname, "../../policies/rules");
/** The file of each rule, by its name without subject and extension. */
const files = new Map(
  globSync("*/*.ts", { cwd: directory }).map((file) => [basename(file, ".ts"), file]),
);

/** Rules without exemptions. */
const speaking = ["exemptions-are-current", "unchecked-values-are-listed"];

/** "kube-span-is-enabled" is the rule of kubeSpanIsEnabled.ts. */
const fileOf = (name: string): string =>
  name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());

describe("the pack's rules", () => {
  it("are all in the index, each in a file with its name", async () => {
    expect(rules.map(({ name }) => fileOf(name)).sort()).toEqual([...files.keys()].sort());
    for (const rule of rules) {
      const file = fileOf(rule.name);
      const module = (await import(join(directory, files.get(file) ?? ""))) as Record<
        string,
        unknown
      >;
      expect(Object.entries(module)).toEqual([[file, rule]]);
    }
  });

  it("each have a planted violation, in `describeRule` or in the production program", () => {
    const tests = globSync(join(__dirname, "rules", "*.test.ts"))
      .map((file) => readFileSync(file, "utf8"))
      .join("\n");
    const isProved = (name: string): boolean =>
      tests.includes(`\ndescribeRule(${fileOf(name)},`) || name in mutations;

    expect(rules.map(({ name }) => name).filter((name) => !isProved(name))).toEqual([]);
  });

  it("have unique names", () => {
    const names = rules.map(({ name }) => name);

    expect(new Set(names).size).toBe(names.length);
  });

  it("end with those that report the notes of the others", () => {
    expect(rules.slice(-speaking.length).map(({ name }) => name)).toEqual(speaking);
  });

  it("are mandatory, except for these advisory ones", () => {
    const advisory = rules.filter(({ enforcementLevel }) => enforcementLevel !== "mandatory");

    expect(advisory.map(({ name }) => name).sort()).toEqual([
      "bitnami-is-absent",
      "certificates-come-from-one-authority",
      "charts-are-known",
      "charts-are-pinned",
      "claims-keep-agreed-sizes",
      "claims-name-their-class",
      "containers-have-memory-limits",
      "hetzner-volumes-are-few",
      "images-are-pinned",
      "ingresses-are-served",
      "monthly-cost-is-shown",
      "node-leftovers-are-absent",
      "nodes-reach-host-ports",
      "placement-is-checked",
      "pods-fit-their-nodes",
      "rejected-networks-are-absent",
      "rejected-storage-is-absent",
      "routes-stay-loadable",
      "unchecked-values-are-listed",
      "vps-has-one-database",
      "zones-are-proved-by-dns",
    ]);
  });

  it.each(rules)("$name has a description, a severity and a fix", (rule) => {
    expect(rule.description).toMatch(/^[A-Z].+\.$/);
    expect(["medium", "high", "critical"]).toContain(rule.severity);
    expect(rule.remediationSteps).toMatch(/^[a-z].+\.$/);
  });

  it.each(rules)(
    "$name describes every setting and gives it one default",
    ({ name, configSchema }) => {
      const { exemptions, ...thresholds } = configSchema?.properties ?? {};

      if (!speaking.includes(name)) expect(exemptions?.default).toEqual([]);
      for (const [name, schema] of Object.entries(thresholds)) {
        expect([name, schema.type]).not.toEqual([name, undefined]);
        expect([name, schema.description]).toEqual([name, expect.stringMatching(/^[A-Z].+\.$/)]);
        expect([name, schema.default]).not.toEqual([name, undefined]);
      }
    },
  );

  it.each(rules)("$name accepts a stack without the resources that it checks", async (rule) => {
    const subjects = [
      { type: "pulumi:providers:hcloud", name: "hcloud", inputs: { token: unknown } },
      { type: "demo:index:Thing", name: "thing", inputs: { rules: unknown, spec: unknown } },
    ];

    expect(await violationsOf(rule, subjects)).toEqual({ violations: [], urns: [], unchecked: [] });
  });
});

describe("a rule", () => {
  const texts = {
    name: "things-are-small",
    description: "Things are small.",
    severity: "low",
    remediationSteps: "make it smaller.",
    thresholds: {
      maximum: { type: "integer", default: 3, description: "Largest size." },
      kinds: { type: "array", default: ["a", "b"], description: "Kinds looked at." },
    },
  } as const;
  const thing = { type: "demo:index:Thing", name: "big", inputs: { size: 5 } };
  const seen: unknown[] = [];
  const onResources = resourceRule(texts, ({ type, name }, settings, report) => {
    if (type !== thing.type) return;
    seen.push(settings);
    report({ subject: name, actual: "is 5", expected: `${settings.maximum} at most` });
  });
  const onStacks = stackRule(texts, (resources, settings, report) => {
    for (const { name, urn } of resources) {
      report({ subject: name, actual: "is 5", expected: `${settings.maximum} at most`, urn });
    }
  });

  beforeEach(() => {
    seen.length = 0;
  });

  it.each([
    { kind: "resource", rule: onResources },
    { kind: "stack", rule: onStacks },
  ])("about a $kind reports subject, value, expected value and fix", async ({ rule }) => {
    expect((await violationsOf(rule, [thing])).violations).toEqual([
      "big: is 5, expected 3 at most. Fix: make it smaller.",
    ]);
  });

  it("uses configured settings, and defaults for the others", async () => {
    await violationsOf(onResources, [thing]);
    await violationsOf(onResources, [thing], { maximum: 7 });

    expect(seen).toEqual([
      { maximum: 3, kinds: ["a", "b"] },
      { maximum: 7, kinds: ["a", "b"] },
    ]);
  });

  const exemption = {
    resource: "big",
    reason: "replaced in the next release",
    expires: "2999-12-31",
  };

  it("accepts exempted subjects until their last day", async () => {
    const other = { ...thing, name: "bigger" };
    const found = (name: string): string =>
      `${name}: is 5, expected 3 at most. Fix: make it smaller.`;
    const late = { ...exemption, expires: "2020-01-01" };

    for (const rule of [onResources, onStacks]) {
      const of = async (...exemptions: readonly object[]): Promise<readonly string[]> =>
        (await violationsOf(rule, [thing, other], { exemptions })).violations;
      expect(await of(exemption)).toEqual([found("bigger")]);
      expect(await of(late)).toEqual([found("big"), found("bigger")]);
    }
  });

  it("applies an exemption to its exact subject, including the last day", () => {
    const exemptions = [{ ...exemption, resource: "node 'a'", expires: "2026-12-01" }];

    expect(isExempt(exemptions, "node 'a'", "2026-12-01")).toBe(true);
    expect(isExempt(exemptions, "node 'a'", "2026-12-02")).toBe(false);
    expect(isExempt(exemptions, "node 'ab'", "2026-12-01")).toBe(false);
    expect(isExempt([], "node 'a'", "2026-12-01")).toBe(false);
  });
});

describe("the rules that report the notes of all others", () => {
  const thing = { type: "demo:index:Thing", name: "big", inputs: { size: unknown } };
  const texts = {
    name: "things-are-small",
    description: "Things are small.",
    severity: "low",
    remediationSteps: "make it smaller.",
    thresholds: {},
  } as const;
  const sizeOf = (resource: { readonly props: unknown }): unknown =>
    (resource.props as { readonly size: unknown }).size;
  const onResources = resourceRule(texts, (resource) => {
    if (resource.type === thing.type) sizeOf(resource);
  });
  const ofStacks = (name: string) =>
    stackRule({ ...texts, name }, (resources) => {
      collectUnknowns(resources.map((resource) => () => void sizeOf(resource)));
    });
  const onStacks = ofStacks("things-fit");
  const nothing = { violations: [], urns: [], unchecked: [] };

  it("omit the new primary IP of a node, but no address of the owner's resources", async () => {
    const address = { address: unknown };
    const vps = node("a", address);
    const primaryIp = { type: "hcloud:index/primaryIp:PrimaryIp", name: "ip", parent: vps };
    const subjects = [vps, primaryIp, { ...thing, inputs: address }];
    await violationsOf(
      resourceRule(texts, ({ props }) => void String(props["address"])),
      subjects,
    );
    const { violations } = await violationsOf(uncheckedValuesAreListed, subjects);

    expect(violations.join().match(/'\w+'/g)).toEqual(["'big'"]);
  });

  it("list each unknown value with its resource, its rules and the time of its check", async () => {
    const other = { ...thing, name: "bigger" };
    await violationsOf(onResources, [thing]);
    await violationsOf(onStacks, [thing, other]);
    await violationsOf(ofStacks("things-stay"), [thing]);
    const told = await violationsOf(uncheckedValuesAreListed, []);

    expect(told.violations).toEqual([
      [
        "unchecked: 2 values not known in this preview.",
        "Checked in the update, before the resource is created or changed:",
        "  'big' (demo:index:Thing) .size: things-are-small",
        "Checked at the end of the update, when all is created:",
        "  'big' (demo:index:Thing) .size: things-fit, things-stay",
        "  'bigger' (demo:index:Thing) .size: things-fit",
      ].join("\n"),
    ]);
    expect(await violationsOf(uncheckedValuesAreListed, [])).toEqual(nothing);
  });

  it("refuse expired exemptions", async () => {
    const exemptions = [
      { resource: "big", reason: "replaced in the next release", expires: "2020-01-01" },
      { resource: "bigger", reason: "replaced in the next release", expires: "2999-01-01" },
    ];
    await violationsOf(exemptionsAreCurrent, []);
    await violationsOf(onStacks, [], { exemptions });
    await violationsOf(onResources, [{ ...thing, inputs: {} }], { exemptions });
    const told = await violationsOf(exemptionsAreCurrent, []);

    expect(told.violations.map((message) => message.split(",")[0])).toEqual([
      "exemption of big from things-fit: expired on 2020-01-01 (reason: replaced in the next release)",
      "exemption of big from things-are-small: expired on 2020-01-01 (reason: replaced in the next release)",
    ]);
    expect(await violationsOf(exemptionsAreCurrent, [])).toEqual(nothing);
  });

  it("forget the notes of an unfinished run", async () => {
    await violationsOf(onResources, [thing]);
    const [begin] = [uncheckedValuesAreListed.validateResource].flat();
    const stack = { type: "pulumi:pulumi:Stack" } as Parameters<NonNullable<typeof begin>>[0];
    await begin?.(stack, () => undefined);

    expect(await violationsOf(uncheckedValuesAreListed, [])).toEqual(nothing);
  });
});
