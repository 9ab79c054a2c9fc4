import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { eraseCode, type Hardware } from "../../components/machines/own/hardware";
import { parseSettings } from "../../config/stackSettings";
import { exampleText } from "../support/examples";
import { content, disk, hardware, installed, photos, systemDisk } from "../support/hardware";
import { runHybrid } from "../support/runHybrid";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "node-add-"));
  writeFileSync(path.join(directory, "package.json"), "{}");
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

async function add(
  text: string,
  address: string,
  own: Partial<Hardware>,
  ...options: readonly string[]
) {
  const file = path.join(directory, "Pulumi.main.yaml");
  writeFileSync(file, text);
  const machines = { [address]: hardware(own, address) };
  const result = await runHybrid(["node", "add", address, "--stack", "main", "--yes", ...options], {
    directory,
    hardware: machines,
  });
  return { ...result, text: readFileSync(file, "utf8") };
}

const [example, withVm] = [exampleText("machine"), exampleText("one-vm")];
const full = disk("naa.2", 931, photos);

describe("hybrid node add", () => {
  it.each([withVm, withVm.replaceAll("\n", "\r\n")])(
    "adds a worker, and keeps every other line",
    async (before) => {
      const { code, output, text } = await add(
        before,
        "192.168.1.11",
        { disks: [full, systemDisk()] },
        "--disk",
        "eui.0000000000000001",
      );
      expect(output).toMatch(/enp2s0 .* no carrier[^]*has unknown format 'Photos' 900 GiB/);
      expect(code).toBe(0);
      expect(text.split("\n")).toEqual(expect.arrayContaining(before.split("\n")));
      expect(parseSettings(text, "main").nodes[1]).toMatchObject({
        role: "worker",
        cores: 4,
        machine: {
          mac: "02:00:00:00:00:01",
          disk: { wwid: "eui.0000000000000001", sizeGiB: 476 },
          volumesGiB: 381,
        },
      });
    },
  );

  it("chooses no disk, also if there is only one", async () => {
    expect(await add(example, "192.168.1.10", {})).toMatchObject({
      code: 2,
      text: example,
      stderr: expect.stringContaining("--disk: missing") as string,
    });
  });

  it("does not take --yes as the consent to erase", async () => {
    const options = ["--disk", "naa.2"];
    const refused = await add(example, "192.168.1.10", { disks: [full] }, ...options);
    expect(refused).toMatchObject({ code: 2, text: example });
    expect(refused.stderr).toContain(`--erase ${eraseCode(full)}`);
    const { text } = await add(
      example,
      "192.168.1.10",
      { disks: [full] },
      ...options,
      "--erase",
      eraseCode(full),
    );
    expect(parseSettings(text, "main").nodes).toMatchObject([
      { name: "home-0", localPathGiB: 20, machine: { disk: { erase: eraseCode(full) } } },
    ]);
  });

  it("takes the size of volumes that exist", async () => {
    const disks = [systemDisk(...installed, content("u-volumes", 200))];
    const { text } = await add(
      example,
      "192.168.1.10",
      { disks },
      "--disk",
      "eui.0000000000000001",
    );
    expect(parseSettings(text, "main").nodes).toMatchObject([{ machine: { volumesGiB: 200 } }]);
    expect(text).not.toContain("erase");
  });

  it("does not turn a VM into a machine", async () => {
    expect(await add(withVm, "192.168.1.10", {}, "--disk", "eui.0000000000000001")).toMatchObject({
      code: 2,
      text: withVm,
    });
  });
});
