import type { Report } from "../../daemons/run";
import { faults, fromBackup } from "../../galera/drills";
import { fromDump } from "../../galera/dump";
import { describeDrill, problemsOf, reportOf } from "./ownProcess";

describeDrill("the galera drill", () => {
  let report: Report;

  beforeAll(async () => {
    report = await reportOf("galera");
  });

  it.each([...faults, fromBackup, fromDump])("$name: $description", ({ name }) => {
    expect(problemsOf(report, name)).toEqual([[]]);
  });
});
