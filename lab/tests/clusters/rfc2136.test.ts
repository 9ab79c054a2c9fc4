import type { Report } from "../../daemons/run";
import { drills, needs } from "../../rfc2136/drills";
import { describeDrill, problemsOf, reportOf } from "../services/ownProcess";

describeDrill(
  "the rfc2136 drill",
  () => {
    let report: Report;

    beforeAll(async () => {
      report = await reportOf("rfc2136");
    });

    it.each(drills)("$name: $description", (drill) => {
      expect(problemsOf(report, drill.name)).toEqual([[]]);
    });
  },
  needs,
);
