import { readFileSync } from "node:fs";
import path from "node:path";
import {
  eraseCode,
  gibOf,
  type Hardware,
  mainboardOf,
} from "../../../components/talosNode/machines/own/hardware";
import {
  afterReset,
  atStake,
  planInstallation,
  resetLabels,
} from "../../../components/talosNode/machines/own/installation";
import type { MachineNode } from "../../../config/model/nodes/topology";
import {
  content,
  disk,
  hardware,
  installed,
  machineNode,
  photos,
  systemDisk,
} from "../../support/hardware";

const node = machineNode();
const second = { wwid: "naa.2", sizeGiB: 931 };

describe("the installation on an existing machine", () => {
  it("erases nothing but an empty disk without a consent, whatever the other disks have", () => {
    const disks = [disk("naa.2", 931, photos), systemDisk()];
    expect(planInstallation(node, hardware({ disks }))).toEqual({
      refusals: [],
      erased: [],
      wiped: [],
      keepsVolumes: false,
    });
  });

  it.each<[string, MachineNode, Partial<Hardware>, RegExp]>([
    ["another machine", machineNode({ mac: "02:00:00:00:00:09" }), {}, /another machine answers/],
    [
      "a link without a carrier",
      machineNode({ mac: "02:00:00:00:00:02" }),
      {},
      /enp2s0 has no carrier/,
    ],
    [
      "a second link with a cable",
      machineNode({ mac: "02:00:00:00:00:02" }),
      { links: hardware().links.map((link) => ({ ...link, hasCarrier: true })) },
      /expected the link that has/,
    ],
    ["no matching disk", node, { disks: [disk("naa.2", 476)] }, /one disk .* got 0/],
    ["two matching disks", node, { disks: [systemDisk(), systemDisk()] }, /one disk .* got 2/],
    [
      "another size",
      node,
      { disks: [{ ...systemDisk(), bytes: 2 ** 40 }] },
      /has 1024 GiB, got 476/,
    ],
    [
      "data without a consent",
      node,
      { disks: [systemDisk(photos)] },
      /is missing.*'Photos' 900 GiB/,
    ],
    [
      "data on the second disk",
      machineNode({ dataDisk: second }),
      { disks: [systemDisk(), disk("naa.2", 931, photos)] },
      /is missing.*Photos/,
    ],
    [
      "Talos on another disk",
      node,
      { disks: [systemDisk(), disk("stick", 8, ...installed)] },
      /another disk.*META/,
    ],
    [
      "volumes on another disk",
      node,
      { disks: [systemDisk(), disk("naa.2", 931, content("u-volumes"))] },
      /another disk.*u-volumes/,
    ],
    [
      "volumes of another size",
      node,
      { disks: [systemDisk(...installed, content("u-volumes", 100))] },
      /has 100 GiB, got 350/,
    ],
    [
      "the etcd data of a former node",
      node,
      { disks: [systemDisk(...installed, content("EPHEMERAL"))] },
      /is missing.*EPHEMERAL/,
    ],
    [
      "encryption without a UUID",
      { ...node, diskEncryption: true },
      { uuid: "" },
      /many mainboards/,
    ],
    [
      "encryption with a shared UUID",
      { ...node, diskEncryption: true },
      { uuid: "03000200-0400-0500-0006-000700080009" },
      /many mainboards/,
    ],
    [
      "encryption of existing volumes",
      { ...node, diskEncryption: true },
      { disks: [systemDisk(...installed, content("u-volumes", 350))] },
      /is not encrypted/,
    ],
    [
      "encryption with a UUID that Talos refuses",
      { ...node, diskEncryption: true },
      { uuid: "00000000-0000-0000-0000-02a1b2c3d4e5" },
      /Talos refuses/,
    ],
    [
      "encryption for another mainboard than the recorded one",
      { ...machineNode({ mainboard: "0000-0000-0000" }), diskEncryption: true },
      {},
      /has the mainboard/,
    ],
    [
      "a dataDisk beside the volumes on the disk of Talos",
      machineNode({ dataDisk: second }),
      { disks: [systemDisk(...installed, content("u-volumes", 350)), disk("naa.2", 931)] },
      /cannot move/,
    ],
    [
      "volumes for which a foreign partition leaves no room",
      node,
      { disks: [systemDisk(...installed, { ...content("Own", 200), offset: 3 * 2 ** 30 })] },
      /no room for the partition u-volumes/,
    ],
    [
      "gaps that are large enough only together",
      node,
      { disks: [systemDisk(...installed, { ...content("u-volumes", 350), offset: 14 * 2 ** 30 })] },
      /no room for the partition u-local-path/,
    ],
    ["ARM", node, { architecture: "arm64" }, /only for x86-64/],
    ["Secure Boot", node, { hasSecureBoot: true }, /Sidero's keys/],
  ])("refuses %s, and wipes nothing", (_, own, found, cause) => {
    const { refusals, wiped } = planInstallation(own, hardware(found));
    expect(refusals.map((one) => one.cause)).toEqual([expect.stringMatching(cause)]);
    expect(wiped).toEqual([]);
  });

  it("binds a consent to the disk and its contents", () => {
    const full = disk("naa.2", 931, photos);
    const agreed = machineNode({ dataDisk: { ...second, erase: eraseCode(full) } });
    const planWith = (...contents: (typeof photos)[]) =>
      planInstallation(
        agreed,
        hardware({ disks: [systemDisk(), disk("naa.2", 931, ...contents)] }),
      );
    expect(planWith(photos).wiped).toEqual([full.device]);
    expect(planWith({ ...photos, identity: "formatted again" }).refusals[0]?.cause).toMatch(
      /consent for other contents/,
    );
    expect(eraseCode({ ...full, wwid: "naa.3" })).not.toBe(eraseCode(full));
    expect(eraseCode({ ...full, device: "sdc" })).toBe(eraseCode(full));
  });

  it("binds the consent for an MBR in a USB enclosure to its connection", () => {
    const mbr = { ...disk("naa.2", 931, content("", 0, "")), transport: "usb", changedAt: "1" };
    const wipedWith = (erase: string, changedAt: string): readonly string[] =>
      planInstallation(
        machineNode({ dataDisk: { ...second, erase } }),
        hardware({ disks: [systemDisk(), { ...mbr, changedAt }] }),
      ).wiped;
    expect([wipedWith(eraseCode(mbr), "1"), wipedWith(eraseCode(mbr), "2")]).toEqual([
      [mbr.device],
      [],
    ]);
    // The code that earlier releases wrote.
    expect(wipedWith("6266-44dd-b287", "2")).toEqual([mbr.device]);
  });

  it.each(["disk", "dataDisk"] as const)(
    "erases the encrypted volumes on %s only after a consent for that",
    (key) => {
      const volumes = content("u-volumes", 350, "luks");
      const holder =
        key === "disk" ? systemDisk(...installed, volumes) : disk("naa.2", 931, volumes);
      const disks = key === "disk" ? [holder] : [systemDisk(), holder];
      const [old, other] = [
        hardware({ disks }),
        hardware({ disks, uuid: "4c4c4544-0042-3510-8052-b4c04f4d9999" }),
      ];
      const plan = (on: Hardware, mainboard?: string, erase?: string) => {
        const wanted = { ...(key === "disk" ? node.machine.disk : second), erase };
        return planInstallation(
          { ...machineNode({ mainboard, [key]: wanted }), diskEncryption: true },
          on,
        );
      };
      expect(plan(old, mainboardOf(old))).toEqual({
        refusals: [],
        erased: [],
        wiped: [],
        keepsVolumes: true,
      });
      expect(plan(other)).toMatchObject({
        refusals: [],
        wiped: [],
        keepsVolumes: true,
        lock: "unknown",
      });
      const locked = plan(other, mainboardOf(old), eraseCode(holder));
      expect(locked).toMatchObject({
        refusals: [{ key: `machine.${key}.erase` }],
        wiped: [],
        lock: "locked",
      });
      expect(JSON.stringify(locked)).not.toContain(other.uuid);
      const { code } = atStake(key, holder, other, { mainboard: mainboardOf(old) });
      expect(plan(other, mainboardOf(other), code)).toMatchObject({
        refusals: [],
        wiped: [volumes.device],
        keepsVolumes: false,
      });
    },
  );

  it("keeps the volumes over a reset, and needs no consent afterwards", () => {
    const own = ["STATE", "EPHEMERAL", "u-local-path"];
    const disks = [
      systemDisk(...installed, ...own.map((label) => content(label)), content("u-volumes", 350)),
    ];
    const running = hardware({ isNode: true, disks });
    expect(resetLabels(running)).toEqual(own);
    expect(planInstallation(node, afterReset(running))).toEqual({
      refusals: [],
      erased: [],
      wiped: [],
      keepsVolumes: true,
    });
  });
});

it("refuses each disk with data that real Talos has reported", () => {
  const real = JSON.parse(
    readFileSync(path.join(__dirname, "recorded", "hardware.json"), "utf8"),
  ) as Hardware;
  const { mac = "", addresses = [] } = real.links.find(({ hasCarrier }) => hasCarrier) ?? {};
  const verdicts = real.disks.map(({ wwid, bytes }) => {
    const own = machineNode({ mac, disk: { wwid, sizeGiB: gibOf(bytes) } });
    return planInstallation({ ...own, address: addresses[0]?.split("/")[0] ?? "" }, real).refusals;
  });
  expect(verdicts.flat().map(({ key }) => key)).toContain("machine.disk.erase");
  expect(verdicts.filter((_, index) => real.disks[index]?.contents.length)).not.toContainEqual([]);
});
