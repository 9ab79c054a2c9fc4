import type { Report } from "../../daemons/run";
import { drills, needs } from "../../home-proxy/drills";
import { describeDrill, problemsOf, reportOf } from "../services/ownProcess";

describeDrill(
  "the home-proxy drill",
  () => {
    let report: Report;

    beforeAll(async () => {
      report = await reportOf("home-proxy");
    });

    it.each(drills)("$name: $description", (drill) => {
      expect(problemsOf(report, drill.name)).toEqual([[]]);
    });
  },
  needs,
);
