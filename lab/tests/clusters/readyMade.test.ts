import { drills } from "../../ready-made/drills";
import { missingForRealNode } from "../../realNode/prerequisites";
import { describeDrill, reportOf } from "../services/ownProcess";

describeDrill(
  "the drill of the ready-made applications",
  () => {
    it("passes every scenario", async () => {
      const { outcomes } = await reportOf("ready-made");
      expect(outcomes).toEqual(drills.map(({ name }) => ({ name, problems: [] })));
    });
  },
  {},
  missingForRealNode(),
);
