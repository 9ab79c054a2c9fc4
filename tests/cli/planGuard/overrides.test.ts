import { readFileSync } from "node:fs";
import path from "node:path";
import { applyOverrides, isRefused, readOverrides } from "../../../cli/deploy/guard/overrides";
import type { Violation } from "../../../cli/deploy/guard/violations";
import { root } from "../../../base/root";
import { withoutExampleMarks } from "../exampleLines";

const urn =
  "urn:pulumi:prod::hybrid::hybrid:cluster:TalosNode$hcloud:index/server:Server::talos-vps-cp-0";
const violation: Violation = {
  rule: "protected",
  resource: urn,
  name: "talos-vps-cp-0",
  message: "replaces a server",
};
const entry = (more: Readonly<Record<string, string>> = {}): string =>
  JSON.stringify([
    {
      resource: "hcloud:index/server:Server::talos-vps-cp-0",
      rule: "protected",
      reason: "its host is being retired",
      expires: "2026-12-01",
      ...more,
    },
  ]);
const read = (text: string) => readOverrides(Buffer.from(text));
const verdict = (text: string, today = "2026-11-21T10:00:00Z") =>
  applyOverrides([violation], read(text), today);

describe("an override", () => {
  it.each([urn, "hcloud:index/server:Server::talos-vps-cp-0"])(
    "accepts the violation of the resource %s",
    (resource) => {
      const result = verdict(entry({ resource }));
      expect(result.refused).toEqual([]);
      expect(result.overridden.map(({ by }) => by.reason)).toEqual(["its host is being retired"]);
      expect(isRefused(result)).toBe(false);
    },
  );

  it.each([
    { other: "rule", more: { rule: "held-price" } },
    { other: "resource", more: { resource: "hcloud:index/server:Server::talos-vps-cp-1" } },
    { other: "resource, of which it has only the end of the name", more: { resource: "cp-0" } },
  ])("for another $other accepts nothing and is reported as not needed", ({ more }) => {
    const result = verdict(entry(more));
    expect(result.refused).toEqual([violation]);
    expect(result.unused).toHaveLength(1);
  });

  it("is valid on its last day, and afterwards refuses only a plan that needs it", () => {
    expect(isRefused(verdict(entry(), "2026-12-01T23:59:59Z"))).toBe(false);
    const expired = verdict(entry(), "2026-12-02T00:00:00Z");
    expect(expired.refused).toEqual([violation]);
    expect(expired.expired).toHaveLength(1);
    expect(isRefused(applyOverrides([], read(entry()), "2026-12-02"))).toBe(false);
  });

  it("reports all problems with line, value and fix", () => {
    const text = [
      "- resource: ''",
      "  rule: Protected",
      "  reason: because",
      "  expires: soon",
      "  reson: typo",
      "- rule: volume",
    ].join("\r\n");
    const messageOf = (content: string): string => {
      try {
        return `accepted: ${JSON.stringify(read(content))}`;
      } catch (error) {
        return String(error);
      }
    };
    const lines = messageOf(text).split("\n");
    expect(lines[0]).toBe("Error: 8 problems:");
    expect(lines.slice(1, 6)).toEqual([
      expect.stringMatching(/^ {2}line 1: \[0\]\.resource: expected .*, got "". Fix: /),
      expect.stringMatching(/^ {2}line 2: \[0\]\.rule: .*, got "Protected". Fix: write protected$/),
      expect.stringMatching(/^ {2}line 3: \[0\]\.reason: expected a reason of at least ten char/),
      expect.stringMatching(/^ {2}line 4: \[0\]\.expires: expected a day such as .*, got "soon"/),
      expect.stringMatching(
        /^ {2}line 5: \[0\]\.reson: unknown key.* Fix: move what you need to reason,/,
      ),
    ]);
    expect(messageOf("a: [")).toMatch(/^Error: 1 problem:\n {2}line 1: invalid YAML/);
    expect(messageOf("a: b")).toContain("line 1: expected a list");
  });

  it("is optional: a file can be empty", () => {
    expect(read("")).toEqual([]);
    expect(read("# comment\n")).toEqual([]);
    expect(read("[]\n")).toEqual([]);
  });
});

it("plan-guard.yaml contains only examples that work without their comment marks", () => {
  const variants = withoutExampleMarks(readFileSync(path.join(root, "plan-guard.yaml"), "utf8"));
  expect(variants.length).toBeGreaterThan(0);
  for (const text of variants) {
    const { unused, expired } = applyOverrides([], read(text), new Date().toISOString());
    expect([unused.length, expired.length]).toEqual([1, 0]);
  }
});
