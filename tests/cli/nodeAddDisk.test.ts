import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse } from "protobufjs";
import { parseAllDocuments } from "yaml";
import { withKeys } from "../../cli/stack/project/stackEdit";
import { callTalos } from "../../components/talosNode/gate/talosApi";
import {
  type Content,
  type Disk,
  eraseCode,
  momentCode,
} from "../../components/talosNode/machines/own/hardware";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { exampleText } from "../support/examples";
import { content, disk, hardware, installed, systemDisk } from "../support/hardware";
import { machineSecrets } from "../support/machineSecrets";
import { type MachineInput, runHybrid } from "../support/runHybrid";

/* The drill `talos-disks` runs the command against real Talos. */

jest.mock("../../components/talosNode/gate/talosApi");

const messages = parse(`
  syntax = "proto3";
  message Apply { string data = 1; int32 mode = 4; }
  message Device { string device = 1; }
  message Wipe { repeated Device devices = 1; }
  message Metadata { string id = 3; }
  message Spec { string yaml = 2; }
  message Resource { Metadata metadata = 1; Spec spec = 2; }
  message Listed { Resource resource = 1; }
`).root;

const address = "192.168.1.10";
const [filmsId, newId] = [
  "aaaaaaaa-2222-4333-8444-555555555555",
  "66666666-7777-4888-8999-000000000000",
];
const example = exampleText("machine");
const withShares = (lines: string): string => `${example}  ${lines}\n`;
const withDataDisk = example.replace(
  "volumesGiB: 350",
  "dataDisk: { wwid: naa.dead, sizeGiB: 931 }\n        volumesGiB: 931",
);
const stored = "machine:\n  token: secret-token\n";

const volumes = { ...content("u-volumes", 350), mountPoint: "/var/mnt/volumes" };
const system = systemDisk(...installed, volumes);
const films: Content = { ...content("Films", 3_725, "ext4"), uuid: filmsId };
const usb = (...contents: readonly Content[]): Disk => ({
  ...disk("", 3_726, ...contents),
  device: "sdb",
  transport: "usb",
  changedAt: "1",
});

let [directory, state] = ["", ""];
/** The node: its disks, its running machine config, and what it was asked to change. */
let talos: {
  disks: readonly Disk[];
  config: string;
  wiped: string[];
  applied: { data: string; mode: number }[];
  refusal?: string;
};
let onRead: () => void;

function answer(method: string, request: Uint8Array): object {
  const read = (type: string): unknown => messages.lookupType(type).decode(request).toJSON();
  if (method.endsWith("/List")) {
    const resource = { metadata: { id: "v1alpha1" }, spec: { yaml: JSON.stringify(talos.config) } };
    return { messages: [messages.lookupType("Listed").encode({ resource }).finish()] };
  }
  if (method.endsWith("/BlockDeviceWipe")) {
    talos.wiped.push(...(read("Wipe") as { devices: Disk[] }).devices.map(({ device }) => device));
    return { messages: [] };
  }
  if (talos.refusal !== undefined) return { detail: talos.refusal };
  const order = read("Apply") as { data: string; mode: number };
  talos.applied.push(order);
  talos.config = order.data;
  const label = `u-${/hybrid-disk-\w+/.exec(order.data)?.[0] ?? ""}`;
  talos.disks = [system, usb({ ...content(label), uuid: newId })];
  return { messages: [] };
}

beforeAll(async () => {
  const type = resourceType.machineSecrets;
  const outputs = { machineSecrets: await machineSecrets() };
  const resources = [{ urn: `urn:pulumi:main::hybrid::${type}::secrets`, type, outputs }];
  state = JSON.stringify({ version: 3, deployment: { resources } });
  directory = mkdtempSync(path.join(tmpdir(), "node-add-disk-"));
  writeFileSync(path.join(directory, "package.json"), "{}");
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});
beforeEach(() => {
  talos = { disks: [], config: stored, wiped: [], applied: [] };
  onRead = () => undefined;
  jest
    .mocked(callTalos)
    .mockImplementation((_address, _credentials, method, request) =>
      Promise.resolve(answer(method, request) as Awaited<ReturnType<typeof callTalos>>),
    );
});

async function add(text: string, disks: readonly Disk[], flags = "", input: MachineInput = {}) {
  const file = path.join(directory, "Pulumi.main.yaml");
  writeFileSync(file, text);
  talos.disks = disks;
  const result = await runHybrid(`node add ${address} --stack main ${flags}`.trim(), {
    directory,
    programs: { pulumi: () => ({ stdout: state }) },
    hardware: {
      get [address]() {
        const now = hardware({ isNode: true, disks: talos.disks, graphics: ["8086:46d1"] });
        onRead();
        return now;
      },
    },
    onPause: (seconds) => {
      if (seconds >= 30) talos.config = stored;
    },
    ...input,
  });
  return { ...result, text: readFileSync(file, "utf8") };
}

describe("a disk with files", () => {
  it("is only listed by --yes, and the node gets no extension", async () => {
    const { code, output, text } = await add(example, [system, usb(films)], "--yes");
    expect([code, text]).toEqual([0, example]);
    expect(output).toContain(`--filesystem ${filmsId}`);
    expect(output).toContain("siderolabs/i915");
  });

  it.each<[string, string, MachineInput]>([
    ["an option", `--filesystem ${filmsId} --yes`, {}],
    ["a question", "", { answers: ["", "yes"] }],
  ])("joins from USB without an id, by %s, and only adds lines", async (_, flags, input) => {
    const { code, text } = await add(example, [system, usb(films)], flags, input);
    expect(code).toBe(0);
    expect(
      text.replace(`  hybrid:sharedStorage:\n    node: home-0\n    filesystem: ${filmsId}\n`, ""),
    ).toBe(example);
    expect(parseSettings(text, "main").sharedStorage).toEqual({
      node: "home-0",
      filesystem: filmsId,
    });
    expect([talos.wiped, talos.applied]).toEqual([[], []]);
  });

  it.each<[string, readonly Disk[], string]>([
    ["another file system", [usb({ ...films, format: "btrfs" })], "only ext4 and XFS"],
    [
      "a remnant beside an MBR",
      [usb({ ...films, device: "sdb" }, content("", 0, ""))],
      "behind an MBR",
    ],
    ["a clone", [usb(films), { ...usb(films), device: "sdc" }], "the same UUID"],
    ["a partition that Talos takes", [usb({ ...films, label: "u-volumes" })], "for its own"],
    ["a former installation", [usb(films, content("META"))], "for its own"],
    ["a mounted one", [usb({ ...films, mountPoint: "/var/mnt/own" })], "mounted at /var/mnt/own"],
  ])("is refused as %s, with the way to copy its files", async (_, disks, cause) => {
    const { code, stderr, text } = await add(
      example,
      [system, ...disks],
      `--filesystem ${filmsId} --yes`,
    );
    expect([code, text]).toEqual([2, example]);
    expect(stderr).toContain(cause);
    expect(stderr).toContain("docs/start/machines.md#files-on-another-file-system");
  });

  it("takes the place of a missing disk only by its name, and leads to the restore", async () => {
    const before = withShares(
      `hybrid:shares:\n    films: { node: home-0, filesystem: ${newId} } # old`,
    );
    const flags = `--filesystem ${filmsId} --yes`;
    expect(await add(before, [system, usb(films)], flags)).toMatchObject({ code: 2, text: before });
    const { text, output } = await add(before, [system, usb(films)], `${flags} --share films`);
    expect(text.replaceAll(`"${filmsId}"`, filmsId)).toBe(before.replace(newId, filmsId));
    expect(output).toContain("Next: hybrid restore");
  });

  it("takes the place of a directory, and says where its files stay", async () => {
    const before = withShares("hybrid:sharedStorage: { node: home-0 }");
    const { text, output } = await add(
      before,
      [system, usb(films)],
      `--filesystem ${filmsId} --share sharedStorage --yes`,
    );
    expect(parseSettings(text, "main").sharedStorage).toEqual({
      node: "home-0",
      filesystem: filmsId,
    });
    expect(output).toMatch(/stay in \/var\/mnt\/volumes\/shares\/sharedStorage[^]*Next: hybrid up/);
  });

  it("does not take the place of a disk that is there", async () => {
    const before = withShares(`hybrid:shares: { films: { node: home-0, filesystem: ${newId} } }`);
    const disks = [system, usb(films), disk("naa.2", 931, { ...films, uuid: newId })];
    const result = await add(before, disks, `--filesystem ${filmsId} --share films --yes`);
    expect(result).toMatchObject({ code: 2, text: before });
    expect(result.stderr).toContain("hybrid:shares.films has its disk");
  });
});

describe("--format", () => {
  const flags = `--format ${momentCode(usb())} --yes`;

  it("is offered for a disk that no screen calls empty", async () => {
    const { output } = await add(example, [system, usb()]);
    expect(output).toContain(`--format ${momentCode(usb())}`);
    expect(output).toContain("can have files");
    expect(output).not.toMatch(/empty|blank/);
  });

  it("adds one order in the mode 'try', and writes the UUID after its end", async () => {
    const { code, text, output } = await add(example, [system, usb()], flags);
    expect([code, talos.wiped, talos.config]).toEqual([0, ["sdb"], stored]);
    expect(talos.applied.map(({ mode }) => mode)).toEqual([4]);
    expect(
      parseAllDocuments(talos.applied[0]?.data ?? "").map((one) => one.toJS() as unknown),
    ).toMatchObject([
      { machine: { token: "secret-token" } },
      {
        provisioning: {
          diskSelector: {
            match: `!system_disk && disk.dev_path == "/dev/sdb" && disk.size == ${usb().bytes}u`,
          },
        },
      },
    ]);
    expect(parseSettings(text, "main").sharedStorage?.filesystem).toBe(newId);
    expect(output).not.toContain("secret-token");
  });

  it("erases nothing without an answer", async () => {
    const { code } = await add(example, [system, usb()], `--format ${momentCode(usb())}`);
    expect([code, talos.wiped]).toEqual([1, []]);
  });

  it("erases nothing if the disk was swapped during the question", async () => {
    onRead = () => {
      talos.disks = [system, { ...usb(), changedAt: "2" }];
    };
    const { stderr } = await add(example, [system, usb()], flags);
    expect(stderr).toContain("is the code of no disk");
    expect([talos.wiped, talos.applied]).toEqual([[], []]);
  });

  it("erases nothing if the stack file has changed during the question", async () => {
    onRead = () => {
      writeFileSync(path.join(directory, "Pulumi.main.yaml"), withShares("# edited"));
    };
    const { stderr } = await add(example, [system, usb()], flags);
    expect(stderr).toContain("changed during this command");
    expect(talos.wiped).toEqual([]);
  });

  it("adds no order to that of another run, which Talos would then keep", async () => {
    talos.config = `${stored}---\nname: hybrid-disk-0123abcd\n`;
    const { stderr } = await add(example, [system, usb()], flags);
    expect(stderr).toContain("another run formats a disk");
    expect([talos.wiped, talos.applied]).toEqual([[], []]);
  });

  it("fails if the order does not end", async () => {
    const { code, text, stderr } = await add(example, [system, usb()], flags, {
      onPause: () => undefined,
      pauseSeconds: 100,
    });
    expect([code, text]).toEqual([1, example]);
    expect(stderr).toContain("restart the machine");
  });

  it("does not print the machine config that Talos quotes", async () => {
    talos.refusal =
      "this config change can't be applied in immediate mode\ndiff:\n- token: secret-token";
    const { output } = await add(example, [system, usb()], flags);
    expect(output).toContain("immediate mode");
    expect(output).not.toContain("secret-token");
  });

  it.each<[string, string, Disk]>([
    ["is the disk of Talos", example, system],
    ["has the id of machine.dataDisk", withDataDisk, disk("naa.dead", 931, content("u-volumes"))],
    ["is mounted at /var/mnt/own", example, usb({ ...films, mountPoint: "/var/mnt/own" })],
    [
      "is the disk of hybrid:shares.films",
      withShares(
        `hybrid:shares: { films: { node: home-0, filesystem: ${filmsId.toUpperCase()} } }`,
      ),
      usb(films),
    ],
  ])("refuses a disk that %s, and prints no code for it", async (cause, text, used) => {
    const { code, stdout, stderr } = await add(
      text,
      [...new Set([system, used])],
      `--format ${momentCode(used)} --share more --yes`,
    );
    expect([code, talos.wiped]).toEqual([2, []]);
    expect(stderr).toContain(cause);
    expect(stdout).not.toContain("--format");
  });
});

describe("a dead dataDisk", () => {
  const replacement = disk("naa.new", 500, content("Windows", 499, ""));
  const disks = [systemDisk(...installed), replacement];
  const flags = `--data-disk naa.new --format ${momentCode(replacement)} --yes`;

  it("is replaced on a running node, and all else stays", async () => {
    const { code, text, output } = await add(withDataDisk, disks, flags);
    expect([code, talos.wiped, talos.applied]).toEqual([0, [replacement.device], []]);
    const { volumesGiB: _, ...before } =
      parseSettings(withDataDisk, "main").nodes.flatMap((one) =>
        one.site === "home" ? (one.machine ?? []) : [],
      )[0] ?? {};
    const dataDisk = {
      wwid: "naa.new",
      sizeGiB: 500,
      erase: eraseCode({ ...replacement, contents: [] }),
    };
    expect(parseSettings(text, "main").nodes[0]).toHaveProperty("machine", { ...before, dataDisk });
    expect(output).toContain("Next: hybrid restore");
  });

  it.each([
    ["without a code", withDataDisk, "--data-disk naa.new --yes"],
    ["with the id of another disk", withDataDisk, flags.replace("naa.new", "naa.other")],
    ["on a node without one", example, flags],
    [
      "as a share, which Talos would not format",
      withDataDisk,
      flags.replace("--data-disk naa.new ", ""),
    ],
  ])("is not replaced %s", async (_, text, given) => {
    expect(await add(text, disks, given)).toMatchObject({ code: 2, text });
    expect(talos.wiped).toEqual([]);
  });
});

it.each([
  "",
  "hybrid:shares:",
  "hybrid:shares: {} # none yet",
  "hybrid:shares:\n    a: # one\n      node: home-0 # here\n  # the end",
])("adds a share beside %j, and keeps the comments", (lines) => {
  const before = withShares(lines).replaceAll("\n", "\r\n");
  const edited =
    withKeys(before, "shares", { films: { node: "home-0", filesystem: filmsId } }) ?? "";
  expect(parseSettings(edited, "main").shares?.["films"]).toEqual({
    node: "home-0",
    filesystem: filmsId,
  });
  expect(edited.match(/#.*/g)).toEqual(before.match(/#.*/g));
});
