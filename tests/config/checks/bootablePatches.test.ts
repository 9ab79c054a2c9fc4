import { resourceType } from "../../../base/pulumi/resourceTypes";
import { newestTalos, previousTalos } from "../../../catalog/talosVersions";
import { isExemptible } from "../../../config/problems/finding";
import { validate } from "../../../platform/settings/validate";
import { settingsInput } from "../../support/settings";

const files = (...entries: readonly object[]) => ({
  machine: { files: entries.map((entry) => ({ permissions: 420, content: "a=b", ...entry })) },
});
const flags = (extraArgs: object) => ({ cluster: { etcd: { extraArgs } } });

const problemsOf = (talosPatches: object, talosVersion: string = newestTalos) =>
  validate(settingsInput({ cluster: { talosVersion }, talosPatches })).problems;

const create = (path: string) => ({ path, op: "create" });

it.each([
  ["a file below /var", [create("/var/site.conf")]],
  ["containerd's customization", [create("/etc/cri/conf.d/20-customization.part")]],
  ["a static pod", [create("/etc/kubernetes/manifests/own.yaml")]],
  ["an overwritten file of the image", [{ path: "/etc/nfsmount.conf", op: "overwrite" }]],
  ["an addition to a created file", [create("/var/a"), { path: "/var/a", op: "append" }]],
])("accepts %s", (_, entries) => {
  expect(problemsOf({ all: [files(...entries)] })).toEqual([]);
});

it.each([
  [create("/etc/site.conf"), "path", false],
  [create("/variable/site.conf"), "path", false],
  [create("/var/../etc/site.conf"), "path", false],
  [create("/var/directory/"), "path", false],
  [create("/etc/cri/conf.d/21-own.part"), "path", false],
  [create("/etc/kubernetes/manifests/deeper/own.yaml"), "path", false],
  [{ path: "/var/site.conf" }, "op", false],
  [{ path: "/var/site.conf", op: "Create" }, "op", false],
  [{ path: "/etc/site.conf", op: "overwrite" }, "path", true],
  [{ path: "/var/site.conf", op: "append" }, "path", true],
])("refuses the file %j once for all nodes", (entry, key, hasExemption) => {
  const problems = problemsOf({ all: [files(create("/var/other"), entry)] });
  expect(
    problems.map(({ path, finding }) => [path, finding?.name, finding && isExemptible(finding)]),
  ).toEqual([[`talosPatches.all[0].machine.files[1].${key}`, "nodes-can-boot", hasExemption]]);
});

it("judges the files of each node together", () => {
  const [first, addition] = [files(create("/var/a")), files({ path: "/var/a", op: "append" })];
  expect(problemsOf({ all: [first], worker: [addition] })).toEqual([]);
  expect(problemsOf({ controlplane: [first], worker: [addition] })).toHaveLength(1);
});

it.each([
  ["quota-backend-bytes", newestTalos, undefined],
  ["advertise-client-urls", newestTalos, undefined],
  ["data-dir", previousTalos, "Talos sets this flag itself"],
  ["tls-min-version", previousTalos, undefined],
  ["tls-min-version", newestTalos, "Talos sets this flag itself"],
  ["experimental-corrupt-check-time", previousTalos, undefined],
  ["experimental-corrupt-check-time", newestTalos, "no longer has this flag"],
  ["quota-backend-byte", newestTalos, "to quota-backend-bytes"],
  ["--snapshot-count", newestTalos, "to snapshot-count"],
])("judges etcd's flag %s for Talos %s: %s", (flag, version, text) => {
  const problems = problemsOf({ controlplane: [flags({ [flag]: "1" })] }, version);
  expect(problems.map(({ message, fix }) => `${message} ${fix}`)).toEqual(
    text === undefined ? [] : [expect.stringContaining(text)],
  );
});

const deployed = (talosVersion: string) => [
  {
    type: resourceType.hybridCluster,
    inputs: { cluster: { talosVersion, kubernetesVersion: "" } },
  },
];

it.each([
  ["tls-min-version", {}, undefined, "warns"],
  ["experimental-corrupt-check-time", {}, undefined, "warns"],
  ["tls-min-version", {}, deployed(previousTalos), "warns"],
  ["tls-min-version", {}, deployed(newestTalos), "refuses"],
  ["tls-min-version", {}, [], "refuses"],
  ["tls-min-version", { talosVersion: newestTalos }, undefined, "refuses"],
  ["data-dir", {}, undefined, "refuses"],
])("judges etcd's flag %s with %j and the state %j: %s", (flag, named, state, verdict) => {
  const input = settingsInput({ talosPatches: { controlplane: [flags({ [flag]: "1" })] } });
  const { talosVersion: _, ...cluster } = input["cluster"] as Record<string, unknown>;
  const sections = { ...input, cluster: { ...cluster, ...named } };
  const { problems, warnings } = validate(sections, undefined, { readState: () => state });
  const found = verdict === "warns" ? warnings : problems;
  expect(found.filter(({ path }) => path.endsWith(flag))).toHaveLength(1);
  expect(problems).toHaveLength(Number(verdict === "refuses"));
});
