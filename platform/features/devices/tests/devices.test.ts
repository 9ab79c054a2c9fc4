import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { features } from "../..";
import { lastReboots } from "../../../../cli/commands/upgrade/plan";
import { planText } from "../../../../cli/commands/upgrade/planText";
import type { NodeContext } from "../../../../cli/deploy/nodes/context";
import type { UpgradeTarget } from "../../../../cli/deploy/nodes/upgradeSteps";
import { restartLines } from "../../../../cli/deploy/preview/edits";
import type { PreviewEvents } from "../../../../cli/deploy/preview/events";
import { appsIn } from "../../../apps/model/resolved";
import { type Json, objectsAt, textAt, valueAt } from "../../../../base/json";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { newestTalos, previousTalos } from "../../../../catalog/talosVersions";
import { validate } from "../../../settings/validate";
import { packViolations } from "../../../../tests/features/packViolations";
import { planFaults } from "../../../../tests/features/planFaults";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack, type Sections } from "../../../../tests/support/featureExamples";
import type { Request } from "../../../../tests/support/recordProgram";
import { settingsInput } from "../../../../tests/support/settings";
import { devices } from "..";

const stick = "/dev/serial/by-id/usb-ITead_Sonoff_0080d1c5-if00-port0";
const i915 = ["siderolabs/i915"];
const app = (name: string, more: object = {}) => ({
  name,
  image: "ghcr.io/me/app:1.0.0",
  site: "home",
  user: 1_000,
  ...more,
});

const oneVm = exampleInput("one-vm") as Sections & {
  readonly nodes: readonly object[];
  readonly sites: { readonly home: { readonly proxmox: object } };
};
const worker = (number: number, more: object = {}) => ({
  name: `home-${number}`,
  site: "home",
  role: "worker",
  address: `192.168.1.1${number}`,
  vmId: 2_100 + number,
  cores: 4,
  memoryMiB: 8_192,
  ...more,
});
const threeVms = (apps: readonly object[], second: object = {}): Sections => ({
  ...oneVm,
  // Talos 1.13 reboots for udev rules.
  cluster: { name: "main", talosVersion: previousTalos },
  nodes: [...oneVm.nodes, worker(1, second), worker(2)],
  apps,
});

const problemsOf = (sections: Sections): readonly string[] =>
  validate(sections, features).problems.map(
    (one) => `${one.path}: ${one.message}. Fix: ${one.fix}`,
  );

describe("the checks", () => {
  const { home } = oneVm.sites;
  const withApps = (shape: string, ...apps: readonly object[]) => ({
    ...exampleInput(shape),
    apps,
  });
  const zigbee = (more: object) => withApps("one-vm", app("zigbee", { usb: [stick], ...more }));
  const privileged = { devices: [stick], podSecurity: "privileged" };

  it.each<[string, Sections, RegExp]>([
    [
      "a VPS",
      withApps("one-vps", app("a", { graphics: true, site: "vps" })),
      /^apps\[0].site: .*a VPS has no devices/,
    ],
    [
      "Proxmox HA",
      { ...zigbee({}), sites: { home: { ...home, proxmox: { ...home.proxmox, ha: true } } } },
      /^sites.home.proxmox.ha: .*move home-0 away/,
    ],
    [
      "replicas on a stick",
      zigbee({ replicas: 2 }),
      /^apps\[0].replicas: expected 1 beside 'usb', got 2/,
    ],
    ["scaleToZero on a stick", zigbee({ scaleToZero: true, port: 80 }), /^apps\[0].scaleToZero: /],
    [
      "external pods",
      withApps("one-vm", { name: "a", workloads: "external", usb: [stick] }),
      /^apps\[0].workloads: /,
    ],
    [
      "two applications on a stick",
      withApps("one-vm", app("a", { usb: [stick] }), app("b", { usb: [stick], node: "home-0" })),
      /^apps\[1].usb: .*which hybrid:apps\[0].usb has/,
    ],
    [
      "the stick of a privileged application",
      withApps("one-vm", app("a", { usb: [stick] }), app("b", privileged)),
      /^apps\[0].usb: .*which hybrid:apps\[1].devices has/,
    ],
    [
      "gpu beside graphics",
      withApps("hybrid", app("a", { graphics: true, gpu: true })),
      /^apps\[0].gpu: expected false beside 'graphics'/,
    ],
    [
      "an unclear node",
      threeVms([app("a", { usb: [stick] })]),
      /^apps\[0].node: is missing.*one of home-0, home-1, home-2/,
    ],
    [
      "a VM without a driver",
      threeVms([app("a", { graphics: true, node: "home-2" })], { extensions: i915 }),
      /^nodes\[2].extensions: .*\[siderolabs\/i915].*'hybrid upgrade'/,
    ],
    [
      "a machine without a driver",
      withApps("machine", app("a", { graphics: true })),
      /^nodes\[0].machine.extensions: .*'hybrid upgrade'/,
    ],
    [
      "a misspelt driver of a VM",
      threeVms([], { extensions: ["siderolabs/amdgpus"] }),
      /^nodes\[1].extensions\[0]: .*did you mean/,
    ],
    [
      "a name that can change",
      zigbee({ usb: ["/dev/ttyUSB0"] }),
      /^apps\[0].usb\[0]: .*docs\/features\/devices.md#usb-sticks/,
    ],
    ["a pattern", zigbee({ usb: ["/dev/serial/by-id/usb-*"] }), /^apps\[0].usb\[0]: /],
    [
      "gpu on a machine",
      withApps("machine", app("a", { gpu: true })),
      /^apps\[0].gpu: .*replace 'gpu' by 'graphics: true'/,
    ],
    [
      "devices without privileges",
      withApps("one-vm", app("a", { devices: [stick] })),
      /^apps\[0].podSecurity: .*by 'usb'/,
    ],
    [
      "the directory of the graphics",
      withApps("one-vm", app("a", { devices: ["/dev/dri"] })),
      /^apps\[0].devices: .*'graphics: true'/,
    ],
  ])("refuse %s", (_, sections, expected) => {
    expect(problemsOf(sections)).toContainEqual(expect.stringMatching(expected));
  });

  it("accept shared graphics, sticks of one name on two nodes, and a name without its directory", () => {
    const apps = [
      app("a", { graphics: true, node: "home-1", replicas: 2 }),
      app("b", { graphics: true, node: "home-1", usb: stick }),
      app("c", { node: "home-2", usb: [path.basename(stick)] }),
    ];
    const { settings, problems } = validate(threeVms(apps, { extensions: i915 }), features);
    expect(problems).toEqual([]);
    expect(settings?.apps.map((one) => valueAt(one as Json, "usb"))).toEqual([
      undefined,
      [stick],
      [stick],
    ]);
    expect(settings?.features?.map(({ plan }) => planFaults(devices, plan))).toEqual([[]]);
  });
});

describe("a cluster in which two applications on one VM ask for devices", () => {
  const legacy = app("legacy", {
    devices: ["/dev/ttyUSB0"],
    podSecurity: "privileged",
    node: "home-2",
  });
  const entries = (films: object, zigbee: object) => [
    legacy,
    { use: "jellyfin", node: "home-1", ...films },
    app("zigbee", { node: "home-1", ...zigbee }),
  ];
  const sections = threeVms(entries({ graphics: true }, { usb: [stick] }), { extensions: i915 });
  let before: readonly Request[] = [];
  let after: readonly Request[] = [];
  beforeAll(async () => {
    const { devices: _, ...others } = features;
    before = (await recordStack(threeVms(entries({}, {})), others)).requests;
    after = (await recordStack(sections, features)).requests;
  });
  const find = (requests: readonly Request[], type: string, name: string): Json =>
    requests.find(
      (one) => one.kind === "inputs" && one.type.endsWith(type) && one.name.includes(name),
    )?.properties ?? null;
  const patchesOf = (requests: readonly Request[], node: string) => ({
    configPatches:
      valueAt(find(requests, resourceType.configurationApply, node), "configPatches") ?? null,
  });

  it("passes the policy pack, which refuses the plugin without the feature", async () => {
    expect(await packViolations(sections, after)).toEqual([]);
    const rules = (await packViolations(threeVms(entries({}, {})), after)).map(
      (one) => one.split(":")[0],
    );
    expect([...new Set(rules)].toSorted()).toEqual([
      "host-access-is-allowlisted",
      "privileged-namespaces-are-allowlisted",
      "schematics-fit-their-nodes",
    ]);
  });

  it("changes the machine config of that VM alone, and gives it an image of its own", () => {
    const isSame = (node: string) =>
      JSON.stringify(patchesOf(before, node)) === JSON.stringify(patchesOf(after, node));
    expect(["home-0", "home-1", "home-2"].map(isSame)).toEqual([true, false, true]);
    const files = (requests: readonly Request[]) =>
      requests
        .filter(({ type }) => type === resourceType.homeImage)
        .map(({ properties }) => properties["fileName"]);
    expect(new Set(files(after))).toEqual(
      new Set([...files(before), expect.stringMatching(/-vm-home-1\.qcow2$/)]),
    );
  });

  it("does not change an application with `devices`", () => {
    const own = (requests: readonly Request[]) =>
      requests
        .filter(({ name }) => name.includes("legacy"))
        .map(({ type, properties }) => JSON.stringify([type, properties]))
        .toSorted();
    expect(own(after)).toEqual(own(before));
    const pod = valueAt(find(after, ":Deployment", "legacy"), "spec", "template", "spec");
    expect(pod).toMatchObject({
      containers: [{ securityContext: { privileged: true } }],
      volumes: [{ hostPath: { path: "/dev/ttyUSB0" } }],
    });
    expect(
      Object.keys(valueAt(objectsAt(pod, "containers")[0], "resources", "limits") ?? {}),
    ).toEqual(["memory"]);
  });

  it("runs the plugin on that VM, with each resource that a pod requests, after the machine config", () => {
    const pod = valueAt(find(after, ":DaemonSet", "device-plugin"), "spec", "template", "spec");
    expect(JSON.stringify(valueAt(pod, "affinity"))).toContain('"values":["home-1"]');
    const offered = [...JSON.stringify(pod).matchAll(/name\\":\\"([\w-]+)/g)].map(
      ([, name]) => `hybrid.cluster/${name}`,
    );
    const requested = ["jellyfin", "zigbee"].flatMap((name) => {
      const { spec } = find(after, ":Deployment", name) as { readonly spec: Json };
      expect(textAt(spec, "strategy", "type")).toBe("Recreate");
      const [main] = objectsAt(spec, "template", "spec", "containers");
      return Object.keys(valueAt(main, "resources", "limits") ?? {}).filter(
        (key) => key !== "memory",
      );
    });
    expect([offered.length, offered]).toEqual([2, requested]);
    // The path of a Unix socket has 107 bytes at most.
    for (const name of offered)
      expect(
        `/var/lib/kubelet/device-plugins/gdp-${btoa(name)}-1800000000.sock`.length,
      ).toBeLessThanOrEqual(107);

    const needs = new Set(
      after
        .filter(({ type, name }) => type === resourceType.app && name.endsWith("zigbee"))
        .flatMap(({ dependsOn }) => dependsOn),
    );
    for (const id of needs)
      for (const other of after.find(({ type, name }) => `${type}::${name}` === id)?.dependsOn ??
        [])
        needs.add(other);
    expect([...needs]).toEqual(
      expect.arrayContaining([
        `${resourceType.configurationApply}::home-1`,
        expect.stringMatching(/:DaemonSet::.*device-plugin$/),
      ]),
    );
  });

  it("names the reboot in the plan of the upgrade that installs the driver", () => {
    const rebootsFrom = (requests: readonly Request[], target: UpgradeTarget = {}) => {
      const configurations = ["home-0", "home-1", "home-2"].map((node) => ({
        urn: `${resourceType.configurationApply}::${node}`,
        inputs: patchesOf(requests, node),
      }));
      const cluster = { talosVersion: previousTalos, kubernetesVersion: "v1.36.3" };
      const context = {
        settings: validate({ ...sections, cluster: { name: "main", ...target } }, features)
          .settings,
        resources: [
          ...configurations,
          { urn: "main", type: resourceType.hybridCluster, inputs: { cluster } },
        ],
      } as unknown as NodeContext;
      return planText(context.settings, [], [], lastReboots(context, target)).match(/\S+ reboots/g);
    };
    expect([rebootsFrom(before), rebootsFrom(after)]).toEqual([["home-1 reboots"], null]);
    expect(rebootsFrom(before, { talosVersion: newestTalos })).toBeNull();
  });

  it("names the reboot in the plan, also for the removal, until Talos 1.14", () => {
    const lines = (from: Json, to: Json) => {
      const subject = { name: "home-1", kind: "node", operation: "update" };
      const change = {
        type: resourceType.configurationApply,
        operation: "update",
        properties: ["configPatches[1]"],
        subject,
        name: subject.name,
        before: from,
        after: to,
      };
      return restartLines({ changes: [change] } as unknown as PreviewEvents);
    };
    const [old, next] = [patchesOf(before, "home-1"), patchesOf(after, "home-1")];
    const reboot = [expect.stringMatching(/^home-1 reboots/)];
    expect([lines(old, next), lines(next, old)]).toEqual([reboot, reboot]);
    const newer = JSON.parse(JSON.stringify(next).replaceAll(":v1.13.", ":v1.14.")) as Json;
    expect([lines(next, next), lines(old, newer)]).toEqual([
      ["no node reboots"],
      ["no node reboots"],
    ]);
  });
});

describe("Jellyfin", () => {
  const scriptOf = (keys: object): string | undefined => {
    const sections = threeVms([{ use: "jellyfin", node: "home-1", ...keys }], { extensions: i915 });
    const [jellyfin] = appsIn(validate(sections, features).settings ?? {});
    expect(jellyfin).toBeDefined();
    return jellyfin?.setup?.find(({ name }) => name === "transcoding")?.script;
  };
  const xml = (type: string, device = "") =>
    `<EncodingOptions><HardwareAccelerationType>${type}</HardwareAccelerationType>${device && `<VaapiDevice>/dev/dri/${device}</VaapiDevice>`}</EncodingOptions>\n`;

  it.each([
    [true, "", xml("vaapi")],
    [true, xml("none", "renderD129"), xml("vaapi", "renderD128")],
    [true, xml("nvenc"), xml("vaapi")],
    [true, xml("qsv"), xml("qsv")],
    [false, xml("vaapi"), xml("none")],
    [false, xml("qsv"), xml("none")],
  ])("with graphics: %s edits %j", (graphics, stored, expected) => {
    const directory = mkdtempSync(path.join(tmpdir(), "jellyfin-"));
    const file = path.join(directory, "encoding.xml");
    if (stored !== "") writeFileSync(file, stored);
    execFileSync("sh", [
      "-ec",
      scriptOf({ graphics })?.replaceAll("/config/config", directory) ?? "false",
    ]);
    const result = readFileSync(file, "utf8");
    rmSync(directory, { recursive: true });
    expect(result).toBe(expected);
  });

  it("selects NVENC with `gpu`", () => {
    const apps = [{ use: "jellyfin", gpu: true }];
    const [jellyfin] = appsIn(validate(settingsInput({ apps }), features).settings ?? {});
    expect(jellyfin?.setup?.[0]?.script).toMatch(
      /\nsed -i "s\|<\$tag>none<\|<\$tag>nvenc<\|" "\$file"$/,
    );
  });

  it("keeps its settings without the key, and with `devices`", () => {
    const byHand = { graphics: false, devices: ["/dev/dri/renderD128"], podSecurity: "privileged" };
    expect([scriptOf({}), scriptOf(byHand)]).toEqual([undefined, undefined]);
  });
});
