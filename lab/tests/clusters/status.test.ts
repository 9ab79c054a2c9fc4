import { missingForRealNode } from "../../realNode/prerequisites";
import { describeDrill, reportOf } from "../services/ownProcess";

describeDrill(
  "the status drill",
  () => {
    it("passes", async () => {
      expect((await reportOf("status")).outcomes).toEqual([{ name: "causes", problems: [] }]);
    });
  },
  {},
  missingForRealNode(),
);
