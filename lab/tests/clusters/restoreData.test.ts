import { drills, options } from "../../restoreData/drills";
import { missingForRealNode } from "../../realNode/prerequisites";
import { describeDrill, reportOf } from "../services/ownProcess";

describeDrill(
  "the drill restore-data",
  () => {
    it("passes every scenario", async () => {
      const { outcomes } = await reportOf("restoreData");
      expect(outcomes).toEqual(drills.map(({ name }) => ({ name, problems: [] })));
    });
  },
  options.needs,
  missingForRealNode(options.needs),
);
