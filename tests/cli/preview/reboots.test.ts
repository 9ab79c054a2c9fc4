import { stringify } from "yaml";
import type { PreviewedChange, PreviewEvents } from "../../../cli/deploy/preview/events";
import { rebootLines, waitingLines } from "../../../cli/deploy/preview/reboots";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { newestTalos, previousTalos } from "../../../catalog/talosVersions";
import { changesAtBoot } from "../../../config/model/nodes/bootSettings";

const update = (type: string, properties: readonly string[], before: object, after: object) =>
  ({
    type,
    operation: "update",
    name: "n",
    properties,
    before,
    after,
  }) as PreviewedChange;

function patched(version: string, before: object, after: object | string, applyMode = "auto") {
  const inputs = (patch: object | string) => ({
    applyMode,
    configPatches: [{ machine: { install: { image: `installer:${version}` } } }, patch].map(
      (one) => (typeof one === "string" ? one : stringify(one)),
    ),
  });
  return update(
    resourceType.configurationApply,
    ["configPatches[1]"],
    inputs(before),
    inputs(after),
  );
}

const linesOf = (...changes: readonly PreviewedChange[]): readonly string[] => [
  ...rebootLines(changes),
  ...waitingLines({ changes } as PreviewEvents, "main").slice(0, -1),
];

const file = (path: string, op = "create") => ({
  machine: { files: [{ path, op, content: "a" }] },
});
const zfs = (...parameters: readonly string[]) => ({
  machine: { kernel: { modules: [{ name: "zfs", parameters }] } },
});
const [none, reboots] = [
  "no node reboots",
  "n reboots, which stops its applications for some minutes",
];
const quota = { cluster: { etcd: { extraArgs: { "quota-backend-bytes": "1" } } } };
const environment = { kind: "EnvironmentConfig", variables: { https_proxy: "secret" } };

it.each([
  ["a new file", {}, file("/var/a"), [none, "n: the file /var/a"], [reboots]],
  ["a removed file in /var", file("/var/a"), {}, [none], [reboots]],
  [
    "a file that is no longer covered",
    file("/etc/hosts", "append"),
    {},
    [none, "n: the file /etc/hosts"],
    [reboots],
  ],
  [
    "containerd's customization",
    {},
    file("/etc/cri/conf.d/20-customization.part"),
    [none],
    [reboots],
  ],
  ["machine.env", {}, { machine: { env: { A: "b" } } }, [none, "n: the variable A"], [reboots]],
  ["an EnvironmentConfig", {}, environment, [none, "n: the variable https_proxy"], undefined],
  ["a removed flag of etcd", quota, {}, [none, "n: etcd's flag quota-backend-bytes"], undefined],
  ["a new module", {}, zfs("a=1"), [none], undefined],
  [
    "a module's parameter",
    zfs(),
    zfs("a=1"),
    [none, "n: the parameters of the module zfs"],
    undefined,
  ],
  ["a sysctl", {}, { machine: { sysctls: { "vm.swappiness": "1" } } }, [none], undefined],
  ["a secret patch", {}, "[secret]", [none], ["n may reboot"]],
])("says what %s does on Talos 1.14 and on 1.13", (_, before, after, onNewest, onPrevious) => {
  expect(linesOf(patched(newestTalos, before, after))).toEqual(onNewest);
  expect(linesOf(patched(previousTalos, before, after))).toEqual(onPrevious ?? onNewest);
});

it.each([
  [[["a=1"]], [["a=2"]], ["the parameters of the module zfs"]],
  [[["a=1"], ["b=1"]], [["a=2"], ["b=1"]], ["the parameters of the module zfs"]],
  [[["a=1"], ["b=1"]], [["a=1", "b=1"]], []],
  [[], [["a=1"]], []],
])("says what waits if each KernelModuleConfig changes from %j to %j", (before, after, waiting) => {
  const documents = (lists: readonly string[][]) =>
    lists.map((parameters) => ({ kind: "KernelModuleConfig", name: "zfs", parameters }));
  expect(changesAtBoot(documents(before), documents(after))).toEqual(waiting);
});

it("says that a GPU node with Talos 1.13 refuses a change that needs a reboot", () => {
  expect(linesOf(patched(previousTalos, {}, file("/var/a"), "no_reboot"))).toEqual([
    expect.stringContaining("gpu.allowReboot"),
  ]);
});

it("says that another server type reboots, and that another size of a VM waits", () => {
  const vm = (dedicated: number) => ({
    rebootAfterUpdate: false,
    memory: { dedicated },
    cpu: { cores: 4 },
  });
  expect(linesOf(update(resourceType.server, ["serverType"], {}, {}))).toEqual([reboots]);
  expect(linesOf(update(resourceType.homeVm, ["memory.dedicated"], vm(1), vm(32_768)))).toEqual([
    none,
    "n: 32768 MiB of memory",
  ]);
});
