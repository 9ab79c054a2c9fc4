import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { targetsOf } from "../harness/tools";
import { missingOfGivenTalos, talosTools } from "../nodes/talos/programs";

describe("TALOS_PROGRAMS", () => {
  const filesOfNodes = (directory: string): readonly string[] =>
    targetsOf(["talos-vm", "talos-container"], `TALOS_PROGRAMS=${directory}`).flatMap(
      (target) => /^\.tools\/talos-node\/(?!.*packages\/)(.*)/.exec(target)?.[1] ?? [],
    );

  it("replaces the build of Talos, and gets nodes in another folder", () => {
    expect(filesOfNodes("").toSorted()).toEqual(["container", "init", "initramfs", "machined"]);
    expect(filesOfNodes("/opt/my talos").toSorted()).toEqual([
      "given/checksums",
      "given/container",
      "given/initramfs",
    ]);
  });

  it("is optional, and must be an absolute path", () => {
    expect(missingOfGivenTalos("")).toEqual([]);
    expect(missingOfGivenTalos("talos").join()).toContain("an absolute path, got 'talos'");
  });

  it("names what its directory lacks", () => {
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-talos-"));
    const add = (name: string, mode: number): void => {
      writeFileSync(path.join(directory, name), "", { mode });
    };
    try {
      for (const name of ["machined", ...talosTools]) add(name, 0o755);
      mkdirSync(path.join(directory, "hack"));
      expect(missingOfGivenTalos(directory).join()).toContain("lacks init, version. Fix:");
      add("init", 0o755);
      add("version", 0o644);
      expect(missingOfGivenTalos(directory)).toEqual([]);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
