import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { configureDisks, mountsOf, resetDisks, wipeDevices } from "../../simulation/own/disks";
import {
  emptyMachine,
  labelled,
  type OwnMachine,
  ownMachineId,
  ownMachines,
  putOwnMachine,
  shareDisk,
} from "../../simulation/own/machines";
import { Store } from "../../simulation/store";
import type { NodeConfiguration } from "../../simulation/talos/configuration";

const place = {
  name: "home-0",
  mac: "02:00:00:00:00:01",
  address: "127.20.1.10",
  lanCidr: "127.20.1.0/24",
  gateway: "127.20.1.1",
  cores: 4,
  memoryMiB: 8_192,
};
const volume = (label: string) => ({
  label,
  minSize: "1GiB",
  maxSize: "30GiB",
  grows: false,
  isEncrypted: false,
});
const installed = ["EFI", "META", "STATE", "EPHEMERAL", "u-volumes"];

let store: Store;
const own = (): OwnMachine =>
  ownMachines(store).get(ownMachineId(place)) ?? emptyMachine(place, "");
const labels = (): unknown =>
  own().disks.map(({ partitions }) => partitions.map(({ label }) => label));

function configure(install: object, more: Partial<NodeConfiguration> = {}): string {
  const running = {
    install,
    installerVersion: "v1.13.9",
    volumes: ["EPHEMERAL", "u-volumes"].map(volume),
    ...more,
  };
  return configureDisks(store, own(), running as NodeConfiguration).version;
}

function reset(...wiped: readonly string[]): void {
  resetDisks(store, own(), wiped, own().boot);
}

beforeEach(() => {
  store = new Store(mkdtempSync(path.join(tmpdir(), "hybrid-own-")));
  const disks = ["eui.01", "eui.02"].map((wwid) => ({ wwid, sizeGiB: 100 }));
  putOwnMachine(store, emptyMachine(place, "v1.13.0", disks));
});
afterEach(() => {
  store.close();
  rmSync(store.directory, { recursive: true });
});

describe("Talos on an existing machine", () => {
  it.each([
    [{ disk: "/dev/sda", diskSelector: { wwid: "eui.02" } }, [["TALOS"], [], installed]],
    [{ diskSelector: { wwid: "eui.*" } }, [["TALOS"], installed, []]],
    [{ disk: "/dev/sda" }, [["EFI", "META", "STATE", "EPHEMERAL"], [], []]],
  ])("erases the first disk that matches %j", (install, expected) => {
    configure(install);
    expect(labels()).toEqual(expected);
  });

  it("rejects a selector that matches no disk", () => {
    expect(() => configure({ diskSelector: { wwid: "eui.0" } })).toThrow("no disks matched");
  });

  it("keeps the volumes and its version after a reset with labels, and installs nothing again", () => {
    configure({ diskSelector: { wwid: "eui.01" } });
    const volumes = labelled(own(), "u-volumes");
    reset("STATE", "EPHEMERAL");
    expect(configure({ diskSelector: { wwid: "eui.02" } }, { installerVersion: "v1.14.0" })).toBe(
      "v1.13.9",
    );
    expect([labels(), labelled(own(), "u-volumes")]).toEqual([[["TALOS"], installed, []], volumes]);
  });

  it("erases the system disk, but no data disk, in a reset without labels", () => {
    const dataVolumes = [{ ...volume("u-photos"), match: '!system_disk && disk.wwid == "eui.02"' }];
    configure({ diskSelector: { wwid: "eui.01" } }, { dataVolumes });
    reset();
    expect(labels()).toEqual([["TALOS"], [], ["u-photos"]]);
  });

  it("mounts the disk of a share by its UUID, and leaves it alone in a reset and an installation", () => {
    const films = shareDisk("11111111-2222-4333-8444-555555555555");
    const running = {
      existingVolumes: [
        { name: "films", match: `volume.uuid == "${films.partitions[0]?.uuid ?? ""}"` },
      ],
    };
    putOwnMachine(store, { ...own(), disks: [films, ...own().disks] });
    configure({ diskSelector: { wwid: "eui.01" } }, running);
    expect(mountsOf(own(), running).map(({ target }) => target)).toEqual(["/var/mnt/films"]);
    expect(() => {
      wipeDevices(
        store,
        own(),
        [films.device],
        running as Partial<NodeConfiguration> as NodeConfiguration,
      );
    }).toThrow('in use by volume "e-films"');
    reset();
    configure({ diskSelector: { wwid: "eui.01" } }, running);
    expect(own().disks[0]).toEqual(films);
  });

  it("does not mount what another mainboard has encrypted", () => {
    const running = { volumes: [{ ...volume("u-volumes"), isEncrypted: true }] };
    configure({ diskSelector: { wwid: "eui.01" } }, running);
    expect(
      [own(), { ...own(), uuid: "another" }].map((one) => mountsOf(one, running).length),
    ).toEqual([1, 0]);
  });

  it("rejects a reset with a label that it lacks", () => {
    configure({ diskSelector: { wwid: "eui.01" } });
    expect(() => {
      reset("STATE", "u-local-path");
    }).toThrow("u-local-path");
    expect(labels()).toEqual([["TALOS"], installed, []]);
  });
});
