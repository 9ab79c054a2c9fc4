import path from "node:path";
import { readEvents } from "../../cli/deploy/preview/events";
import { previewReport } from "../../cli/deploy/preview/report";
import { coreChecks, checksFor } from "../../cli/health/doctor";
import { features } from "../support/featureFiles/features";
import { featureWith, settingsWith } from "../support/plannedFeatures";

const sources = path.join(__dirname, "../support/featureFiles");
const on = settingsWith(features, { probe: { forbidden: "b" } });
const off = settingsWith(features, {});

it("adds the doctor's checks of enabled features only", () => {
  const ofCore = coreChecks()
    .map(({ name }) => name)
    .filter((name) => !["machines", "disks", "hardware"].includes(name));
  expect(checksFor(off, sources).map(({ name }) => name)).toEqual(ofCore);
  expect(checksFor(on, sources).slice(ofCore.length)).toMatchObject([{ name: "probe" }]);
});

describe("the report of a preview", () => {
  const type = "hybrid:feature:wiki";
  const logOf = (op: string, side: "new" | "old"): string =>
    [
      {
        op,
        type,
        urn: `urn:pulumi:prod::hybrid::${type}::wiki`,
        [side]: { inputs: { title: "Wiki" } },
      },
      {
        op,
        type: "kubernetes:core/v1:Secret",
        urn: `urn:pulumi:prod::hybrid::${type}$kubernetes:core/v1:Secret::key`,
      },
    ]
      .map((metadata) => JSON.stringify({ resourcePreEvent: { metadata } }))
      .join("\n");

  it("has the title and the summary of an enabled feature", () => {
    const wiki = featureWith({ summary: ["at wiki.example.org"] }, { title: "Wiki" });
    const planned = settingsWith(
      { wiki, silent: featureWith({}) },
      { wiki: {}, silent: {} },
    ).features;
    expect(previewReport("prod", readEvents(logOf("create", "new")), {}, planned)).toMatch(
      /^prod: the plan\n {2}\+ {2}Wiki\n\nWiki\n {2}at wiki.example.org$/,
    );
  });

  it("has only the deletions of a feature that is switched off", () => {
    expect(previewReport("prod", readEvents(logOf("delete", "old")))).toMatch(
      /^prod: the plan\n {2}- {2}Wiki {2}is removed\n\nReplaced or deleted\n {2}Wiki, deleted: Secret key$/,
    );
  });
});
