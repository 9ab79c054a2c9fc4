import { commands } from "../../backup/commands";
import { drills } from "../../backup/drills";
import { options } from "../../backup/setup";
import { missingForRealNode } from "../../realNode/prerequisites";
import { describeDrill, reportOf } from "../services/ownProcess";

describeDrill(
  "the backup drill",
  () => {
    it("passes every scenario", async () => {
      const { outcomes } = await reportOf("backup");
      expect(outcomes).toEqual(
        [...drills, ...commands].map(({ name }) => ({ name, problems: [] })),
      );
    });
  },
  options.needs,
  missingForRealNode(options.needs),
);
