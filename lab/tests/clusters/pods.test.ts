import { drills, podNeeds } from "../../pods/drills";
import { missingForRealNode } from "../../realNode/prerequisites";
import { describeDrill, reportOf } from "../services/ownProcess";

describeDrill(
  "the pods drill",
  () => {
    it("passes every scenario", async () => {
      const { outcomes } = await reportOf("pods");
      expect(outcomes).toEqual(drills.map(({ name }) => ({ name, problems: [] })));
    });
  },
  podNeeds,
  missingForRealNode(podNeeds),
);
