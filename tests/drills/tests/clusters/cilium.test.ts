import { changes, machineState, unifiedCgroup } from "../../grounds/cilium/machine";
import { ciliumNeeds, missingForCilium } from "../../grounds/cilium/prerequisites";
import { until } from "../../grounds/daemons/command";
import { describeDrill, startDrill } from "../services/ownProcess";

describeDrill(
  "the cilium drill",
  () => {
    it("leaves no cgroup and no BPF object after kill -9", async () => {
      const before = machineState(unifiedCgroup());
      const changed = (): readonly string[] => changes(before, machineState(unifiedCgroup()));
      const child = startDrill("cilium", "--only", "one-vm");
      child.stdout?.resume();
      child.stderr?.resume();
      const isAttached = await until(
        () => Promise.resolve(changed().some((one) => one.startsWith("is BPF link"))),
        900,
      );
      child.kill("SIGKILL");
      expect(isAttached).toBeDefined();
      await until(() => Promise.resolve(changed().length === 0), 120);
      expect(changed()).toEqual([]);
    });
  },
  ciliumNeeds,
  missingForCilium(),
);
