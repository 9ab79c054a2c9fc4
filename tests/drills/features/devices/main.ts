import { deviceCause, schedulerMessage } from "../../../../cli/health/status/placementCause";
import { isActive } from "../../../../cli/stack/cluster/objects";
import { objectsAt, textAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { nodeLabels } from "../../../../config/model/nodes/labels";
import { runDrills } from "../../grounds/daemons/run";
import { renderProgram, settingsOf } from "../../grounds/program";
import { runOnRealNode } from "../../grounds/realNode/run";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { CannotRunError } from "../../harness/cannotRunError";
import { cannotRun, type Drill } from "../../harness/drill";
import { givenProgram } from "../../harness/givenProgram";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import { exampleInput } from "../../../support/examples";
import { image } from "../../../../platform/features/devices/plan";
import { namespace } from "../../../../platform/features/devices/schema";

/*
 * `DEVICE_PLUGIN=<directory> node start.js tests/drills/features/devices/main.ts [--logs <directory>]`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const stick = "/dev/serial/by-id/usb-ITead_Sonoff_Zigbee_3.0_USB_Dongle_Plus_0080d1c5-if00-port0";
const render = "/dev/dri/renderD128";
const busybox = "docker.io/library/busybox:1.37.0";

const app = (name: string, more: object) => ({
  name,
  image: busybox,
  user: 1_000,
  memoryMiB: 16,
  command: ["/bin/sh", "-c", "trap exit TERM; sleep 9999 & wait"],
  ...more,
});

const base = exampleInput("one-vm") as { readonly nodes: readonly object[] };
const stack = (version: string) => ({
  ...base,
  nodes: base.nodes.map((node) => ({ ...node, extensions: ["siderolabs/i915"] })),
  apps: [
    app("zigbee", { usb: [stick], env: { VERSION: version } }),
    app("films", { graphics: true }),
    app("photos", { graphics: true }),
    app("other", {}),
  ],
});
const settings = settingsOf(stack("1"));

/**
 * The node's root cannot create a device, so each stand-in is the `ptmx` of a devpts of its own. It has the mode that
 * the kernel gives a device.
 */
const plugIn = `mkdir -p /dev/shm /dev/dri /dev/serial/by-id
pts=$(mktemp -d)
mount -t devpts -o newinstance,ptmxmode=600 devpts "$pts"
touch "$1" && mount --bind "$pts/ptmx" "$1"
[ -z "$2" ] || chmod "$2" "$1"
[ -z "$3" ] || ln -sf "../../\${1#/dev/}" "$3"`;

/** No udev runs, so the drill applies the mode of the rendered rule. */
function modeOf(subsystem: string): string {
  const rules = JSON.stringify(settings.features?.map(({ plan }) => plan.nodePatches));
  return new RegExp(`"${subsystem}\\W.*?MODE=\\W+(\\d+)`).exec(rules)?.[1] ?? "";
}

const devices: Drill<RealNodeStage> = {
  name: "devices",
  description: "a missing stick, its pod and others, an update, a replug, a power failure",
  run: async (context) => {
    const { stage } = context;
    const [node] = stage.nodes;
    const plug = (...args: readonly string[]) => node.run("sh", "-ec", plugIn, "sh", ...args);
    const deploy = async (version: string) =>
      stage.apply((await renderProgram(stack(version))).objectsOf("features", "apps"));
    const podOf = async (name: string) => (await stage.pods(name)).find(isActive);
    const inPod = async (name: string, script: string): Promise<string> => {
      const pod = (await podOf(name))?.metadata.name ?? "";
      return (await stage.kubectl("-n", name, "exec", pod, "--", "sh", "-c", script)).trim();
    };
    const opens = (name: string, file: string) =>
      inPod(
        name,
        `(exec 3<>${file} && stty <&3 >/dev/null && echo "as $(id -u)") 2>&1 | sed 's/.*: //'`,
      );
    /** The cause that `hybrid status` prints for the message of the scheduler or of the runtime. */
    const cause = async () => {
      const pod = (await podOf("zigbee")) ?? {};
      const [status] = objectsAt(pod, "status", "containerStatuses");
      const message = textAt(status, "state", "waiting", "message") || schedulerMessage(pod);
      return deviceCause({ settings }, node.name, message)?.cause ?? message;
    };
    const missing = `its USB stick is missing on ${node.name}`;

    await context.step("without the stick", async () => {
      await plug(render, modeOf("drm"));
      await deploy("1");
      for (const name of ["films", "photos"])
        await context.eventually(`${name} opens the graphics`, "as 1000", () =>
          opens(name, render),
        );
      await context.eventually("the cause", missing, cause);
    });

    await context.step("with the stick", async () => {
      await plug("/dev/ttyUSB0", "", stick);
      await context.eventually("without the rule", "Permission denied", () =>
        opens("zigbee", stick),
      );
      await node.run("chmod", modeOf("tty"), "/dev/ttyUSB0");
      context.check("with the rule", await opens("zigbee", stick), "as 1000");
      const label = "jsonpath={.metadata.labels.pod-security\\.kubernetes\\.io/enforce}";
      context.check(
        "standard",
        await stage.kubectl("get", "ns", "zigbee", "-o", label),
        "restricted",
      );
      const seen = (name: string) =>
        inPod(name, "find /dev -name 'usb-*' -o -name 'ttyUSB*' -o -name 'render*'");
      context.check("its devices", await seen("zigbee"), stick);
      context.check("those of films", await seen("films"), render);
      context.check("those of another pod", await seen("other"), "");
      const spec = objectsAt(await podOf("films"), "spec", "containers");
      const thief = {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "thief", namespace: "default" },
      };
      const refusal = await stage
        .apply([{ ...thief, spec: { containers: spec } }])
        .then(() => "", messageOf);
      context.check(
        "a request from another namespace",
        refusal.includes("requests a device") || refusal,
        true,
      );
    });

    await context.step("an update", async () => {
      await deploy("2");
      await context.eventually("the new pod", "2", () => inPod("zigbee", "echo $VERSION"));
      context.check("opens the stick", await opens("zigbee", stick), "as 1000");
    });

    await context.step("a replug under another number", async () => {
      await node.run("rm", stick);
      await inPod("zigbee", "kill 1").catch(() => "");
      await context.eventually("the cause", missing, cause);
      await plug("/dev/ttyUSB1", modeOf("tty"), stick);
      const identity = (await node.run("stat", "-c", "%d", "/dev/ttyUSB1")).trim();
      await context.eventually("its container has the new device", identity, () =>
        inPod("zigbee", `stat -c %d ${stick}`),
      );
    });

    await context.step("a power failure", async () => {
      await node.kill();
      await node.start();
      await plug(render, modeOf("drm"));
      await plug("/dev/ttyUSB0", modeOf("tty"), stick);
      await context.eventually("the stick", "as 1000", () => opens("zigbee", stick));
      await context.eventually("the graphics", "as 1000", () => opens("films", render));
      const reasons = (await stage.pods("zigbee")).map((pod) => textAt(pod, "status", "reason"));
      context.check("the kubelet has refused the old pod", reasons.toSorted(), [
        "",
        "UnexpectedAdmissionError",
      ]);
      await context.eventually("the plugin", [true], async () =>
        (await stage.pods(namespace)).map(isReady),
      );
      const peak = await node.run(
        "sh",
        "-c",
        "grep VmHWM $(grep -ls ^Name:.generic-device /proc/[0-9]*/status)",
      );
      context.measure("memory of the plugin", peak.replaceAll(/\s+/g, " "));
    });
  },
};

try {
  const { program } = givenProgram(
    "DEVICE_PLUGIN",
    "generic-device-plugin",
    image.replace(/.*:/, ""),
    false,
  );
  const entrypoint = "/generic-device-plugin";
  const images = [
    { name: busybox },
    { name: image, files: { [entrypoint]: program }, entrypoint: [entrypoint] },
  ];
  const nodes = settings.nodes.map((one) => ({
    name: one.name,
    labels: nodeLabels(one, settings.sites),
  }));
  runOnRealNode(__filename, { images, nodes }, (stage) => runDrills(stage, [devices]));
} catch (error) {
  if (!(error instanceof CannotRunError)) throw error;
  console.error(error.message);
  process.exitCode = cannotRun;
}
