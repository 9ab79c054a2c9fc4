import { drills, verifyNeeds } from "../../verify/drills";
import { missingForRealNode } from "../../realNode/prerequisites";
import { describeDrill, reportOf } from "../services/ownProcess";

describeDrill(
  "the drill of hybrid verify",
  () => {
    it("passes every scenario", async () => {
      const { outcomes } = await reportOf("verify");
      expect(outcomes).toEqual(drills.map(({ name }) => ({ name, problems: [] })));
    });
  },
  verifyNeeds,
  missingForRealNode(verifyNeeds),
);
