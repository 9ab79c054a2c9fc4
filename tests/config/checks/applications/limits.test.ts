import { joinProblems } from "../../../../config/joinProblems";
import { attachmentsLabel } from "../../../../config/model/storage/volumeAttachments";
import { validate } from "../../../../platform/settings/validate";
import { homeNode, settingsInput } from "../../../support/settings";
import { nodes } from "../../fixture";
import { withApp } from "../../otherForms";

const problemsOf = (overrides: object): readonly string[] =>
  joinProblems(
    validate(settingsInput(overrides)).problems,
    { stack: "mine", file: undefined },
    () => undefined,
  ).map(({ path, message }) => `${path}: ${message}`);

const digest = `@sha256:${"0a".repeat(32)}`;

describe("an image", () => {
  it.each([
    "a:1",
    "registry.example.org:5000/a__b/c--d.e:_V1",
    `a${digest}`,
    `a:V1${digest}`,
    `a:latest${digest}`,
  ])("can be %s", (image) => {
    expect(problemsOf(withApp({ image }))).toEqual([]);
  });

  it.each([
    "https://ghcr.io/a:1",
    "ghcr.io//a:1",
    "a/:1",
    "a:1:2",
    "a..b:1",
    "a-:1",
    "host:port/a:1",
    "a:latest",
    "a",
    `${"a".repeat(256)}:1`,
  ])("cannot be %s", (image) => {
    expect(problemsOf(withApp({ image }))).toEqual([
      expect.stringContaining("apps[0].image: expected an image"),
    ]);
  });
});

it.each<[string, object, string]>([
  [
    "a volume and a file at one path",
    { volumes: { "/data": 1 }, files: { "/data": "" } },
    'files: expected another path, got "/data", which is also a volume',
  ],
  [
    "one path in two spellings",
    { volumes: { "/a": 1 }, files: { "/b/../a": "" } },
    "also a volume",
  ],
  ["a volume below a file", { volumes: { "/a/b": 1 }, files: { "/a": "" } }, "below the file /a"],
  ["a volume at the root", { volumes: { "/a/..": 1 } }, "the root directory"],
  ["a volume in /proc", { volumes: { "/proc/a": 1 } }, "the kernel"],
  ["a volume at /etc/hosts", { volumes: { "/etc/hosts": 1 } }, "which is a file"],
  ["a file named ..data", { files: { "/..data": "" } }, "Kubernetes reserves"],
  ["files above 1 MiB", { files: { "/a": "é".repeat(600_000) } }, "got 1200000 (/a has 1200000)"],
  ["a NUL character", { env: { A: "a\0" } }, "env: expected text, got a NUL"],
  ["a variable of 128 KiB", { env: { A: "a".repeat(131_070) } }, "got one of 131072"],
  [
    "an empty program",
    { containers: [{ name: "b", image: "b:1", command: [""] }] },
    'command of "b"',
  ],
])("an application with %s is rejected", (_, keys, message) => {
  expect(problemsOf(withApp(keys))).toEqual([expect.stringContaining(message)]);
});

it("a file can be in a volume, and can replace /etc/hosts", () => {
  const keys = {
    volumes: { "/data": 1, "/data/b": 1 },
    files: { "/data/a": "", "/etc/hosts": "" },
  };
  expect(problemsOf(withApp(keys))).toEqual([]);
});

describe("the volumes of applications", () => {
  const apps = (counts: readonly number[], keys: object = {}): object => ({
    apps: counts.map((count, index) => ({
      name: `a${index}`,
      image: "a:1",
      site: "home",
      user: 1_000,
      memoryMiB: 8,
      volumes: Object.fromEntries(Array.from({ length: count }, (_, at) => [`/v${at}`, 1])),
      ...keys,
    })),
  });
  const second = homeNode({ name: "second", address: "10.2.2.9", vmId: 2_209, localPathGiB: 0 });
  const twoWorkers = { nodes: [...nodes(), second] };
  const raised = {
    talosPatches: { worker: [{ machine: { nodeLabels: { [attachmentsLabel]: "29" } } }] },
  };

  it.each<[string, object]>([
    ["24 on one worker", apps([12, 12])],
    ["25 on two workers", { ...apps([5, 5, 5, 5, 5]), ...twoWorkers }],
    ["25 on a worker with a higher limit", { ...apps([25]), ...raised }],
    ["25 of jobs", apps([20, 5], { schedule: "0 0 * * *" })],
    ["32 on two VPS", apps([16, 16], { site: "vps" })],
  ])("can be %s", (_, overrides) => {
    expect(problemsOf(overrides)).toEqual([]);
  });

  it.each<[string, object, string]>([
    [
      "25 on one worker, whatever the policy allows",
      {
        ...apps([5, 5, 5, 5, 5]),
        policy: { rules: { "claims-per-site-are-bounded": { homeVolumes: 26 } } },
      },
      "can attach (24), got 25",
    ],
    [
      "three times 13 on two workers",
      { ...apps([13, 13, 13]), ...twoWorkers },
      "(24 and 24), got 39",
    ],
    ["17 of one pod on a VPS", apps([17], { site: "vps" }), "at most 16 volumes, got 17"],
  ])("cannot be %s", (_, overrides, message) => {
    expect(problemsOf(overrides)).toEqual([expect.stringContaining(message)]);
  });
});
