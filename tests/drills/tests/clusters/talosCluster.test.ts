import { once } from "node:events";
import { descendants, stillRunning } from "../../../support/processes";
import { until } from "../../grounds/daemons/command";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import { missingForTalosCluster } from "../../nodes/talosCluster/drills";
import { describeDrill, startDrill } from "../services/ownProcess";

const unchanged = "of this machine: unchanged";

function start(...options: readonly string[]): {
  drill: ReturnType<typeof startDrill>;
  output: () => string;
} {
  const drill = startDrill("talos-cluster", ...options);
  let text = "";
  for (const stream of [drill.stdout, drill.stderr]) {
    stream?.setEncoding("utf8").on("data", (more: string) => (text += more));
  }
  return { drill, output: () => text };
}

describeDrill(
  "Kubernetes on real Talos",
  () => {
    it("leaves nothing behind after Ctrl-C", async () => {
      const { drill, output } = start("--one-node");
      const closed = once(drill, "close");
      const hasPods = (): Promise<boolean> =>
        Promise.resolve(drill.exitCode !== null || output().includes("\n  pod network: "));
      await until(hasPods, readyTimeoutSeconds);
      const processes = descendants(drill.pid ?? 0);
      drill.kill("SIGINT");
      await closed;
      expect(output()).toContain("\n  pod network: ");
      expect(output()).toContain(unchanged);
      expect(drill.exitCode).toBe(130);
      // The first process of a namespace closes its output before the kernel has removed it.
      await until(() => Promise.resolve(stillRunning(processes).length === 0), readyTimeoutSeconds);
      expect(stillRunning(processes)).toEqual([]);
    });
  },
  {},
  missingForTalosCluster(),
);
