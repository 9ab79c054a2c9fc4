import { vaultNeeds } from "../../vault/configuration";
import { describeDrill, reportOf } from "../services/ownProcess";

describeDrill(
  "the vault drill",
  () => {
    it("passes every check", async () => {
      const { outcomes } = await reportOf("vault");
      expect(outcomes.length).toBeGreaterThan(0);
      expect(outcomes.filter(({ problems }) => problems.length > 0)).toEqual([]);
    });
  },
  vaultNeeds,
);
