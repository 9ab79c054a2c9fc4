import { missingForRestore, scenarios } from "../../restoreWhole/drills";
import { describeDrill, reportOf } from "../services/ownProcess";

/** It restores the cluster five times. */
const timeoutMilliseconds = 3 * 3_600_000;

describeDrill(
  "the drill restore-whole",
  () => {
    it(
      "passes every scenario",
      async () => {
        const { outcomes } = await reportOf("restoreWhole");
        expect(outcomes).toEqual(scenarios.map(({ name }) => ({ name, problems: [] })));
      },
      timeoutMilliseconds,
    );
    it(
      "passes on an existing machine",
      async () => {
        const { outcomes } = await reportOf("restoreWhole", "--machine");
        expect(outcomes).toEqual(
          ["one machine", "from a VM"].map((name) => ({ name, problems: [] })),
        );
      },
      timeoutMilliseconds,
    );
  },
  {},
  [...missingForRestore()],
);
