import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { runSync } from "../../../../base/processes";
import { program } from "../../../../base/root";
import { descendants, stillRunning } from "../../../support/processes";
import { until } from "../../grounds/daemons/command";
import { childrenOf, ownCgroups } from "../../grounds/realNode/cgroups";
import { nodesDirectory } from "../../grounds/realNode/node";
import { missingForRealNode } from "../../grounds/realNode/prerequisites";
import { cgroupPrefix } from "../../grounds/realNode/run";
import { describeDrill, startDrill } from "../services/ownProcess";

const read = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");

/** What a kubelet, kube-proxy and containerd change on a machine. */
const machine = () => ({
  settings: [
    ..."vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops".split(" "),
    ..."kernel/keys/root_maxkeys kernel/keys/root_maxbytes kernel/hostname".split(" "),
    ..."net/ipv4/ip_forward net/netfilter/nf_conntrack_max".split(" "),
  ].map((name) => `${name}=${read(`/proc/sys/${name}`)}`),
  mounts: read("/proc/self/mountinfo"),
  links: readdirSync("/sys/class/net"),
  routes: read("/proc/net/route"),
  files: [
    nodesDirectory,
    ..."/var/lib/kubelet /var/log/pods /run/containerd /opt/containerd /etc/cni".split(" "),
    ...childrenOf(ownCgroups(), "kubepods").map(({ directory }) => directory),
  ].filter((file) => existsSync(file)),
});

const eventually = (isTrue: () => boolean) => until(() => Promise.resolve(isTrue()), 900);

describeDrill(
  "a real node",
  () => {
    it.each(["SIGKILL", "SIGINT"] as const)(
      "changes nothing outside, and leaves nothing behind after %s",
      async (signal) => {
        const before = machine();
        const drill = startDrill("real-node");
        drill.stdout?.resume();
        drill.stderr?.resume();
        const closed = once(drill, "close");
        const { pid = 0 } = drill;
        const dns = () => descendants(pid).find((one) => read(`/proc/${one}/comm`) === "coredns\n");
        await eventually(() => drill.exitCode !== null || dns() !== undefined);
        const [name = ""] =
          new RegExp(`${cgroupPrefix}\\w+`).exec(read(`/proc/${dns() ?? 0}/cgroup`)) ?? [];
        const cgroups = ownCgroups().map(({ directory }) => path.join(directory, name));
        const processes = descendants(pid);
        const during = machine();
        drill.kill(signal);
        await closed;
        expect(name).not.toBe("");
        expect(during).toEqual(before);
        const left = () => [
          ...stillRunning(processes),
          ...cgroups.filter((one) => existsSync(one)),
        ];
        await eventually(() => left().length === 0);
        expect(left()).toEqual([]);
        expect(machine()).toEqual(before);
      },
    );

    it("names what the machine lacks, and exits with code 3", () => {
      const asUser = [
        "--map-root-user",
        process.execPath,
        ...program("tests/drills/nodes/realNode/main.ts"),
      ];
      const { code, stderr } = runSync("unshare", asUser);
      expect(stderr).toContain("run the drill as root");
      expect(code).toBe(3);
    });
  },
  {},
  missingForRealNode(),
);
