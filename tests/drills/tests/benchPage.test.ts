import { type Conditions, pageOf, type Result } from "../bench/page";
import { durationText, ratioOf } from "../harness/bench";

const conditions: Conditions = {
  commit: "0123abcd",
  day: "2030-02-03",
  cores: 8,
  processor: "Example CPU",
  nodeVersion: "24.1.0",
  rounds: 3,
};

const results: readonly Result[] = [
  {
    name: "first",
    method: "The first method.",
    figures: [
      { what: "Duration of a", value: "9.0 s" },
      { what: "Duration of b", value: "1.8 min" },
    ],
  },
  { name: "second", method: "The second method.", figures: [{ what: "c to d", value: "0.50" }] },
];

const page = pageOf(conditions, results, [{ name: "long", method: "The long method." }]);

describe("the page of the benchmarks", () => {
  it("has one table, with a row for each figure", () => {
    expect(page.split("\n").filter((line) => line.startsWith("|"))).toEqual([
      "| benchmark | measurement | figure |",
      "| --- | --- | ---: |",
      "| `first` | Duration of a | 9.0 s |",
      "| `first` | Duration of b | 1.8 min |",
      "| `second` | c to d | 0.50 |",
    ]);
  });

  it.each([
    "`0123abcd`",
    "2030-02-03",
    "8 cores of Example CPU",
    "Node.js 24.1.0",
    "median of 3 rounds",
    "The first method.",
    "The second method.",
    "The long method.",
  ])("states %s once", (text) => {
    expect(page.split(text)).toHaveLength(2);
  });

  it("calls a single round no median", () => {
    expect(pageOf({ ...conditions, rounds: 1 }, results, [])).not.toContain("median");
  });
});

describe("a figure", () => {
  const took = (...durations: readonly number[]) => durations.map((seconds) => ({ seconds }));

  it("is the median of the ratios within each round, with their range", () => {
    expect(ratioOf(took(2, 30, 4), took(1, 10, 8), "seconds")).toBe("2.00 (0.50 to 3.00)");
    expect(ratioOf(took(2, 30), took(1, 10), "seconds")).toBe("2.50 (2.00 to 3.00)");
  });

  it.each([
    [1.26, "1.3 s"],
    [47.4, "47 s"],
    [108, "1.8 min"],
  ])("shows %d seconds as %s", (seconds, text) => {
    expect(durationText(seconds)).toBe(text);
  });
});
