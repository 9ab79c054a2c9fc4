import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { StackFileError, readStackFile } from "../../../platform/stackFile/stackFile";

describe("readStackFile", () => {
  const root = mkdtempSync(path.join(tmpdir(), "stack-file-"));
  writeFileSync(path.join(root, "Pulumi.prod.yaml"), "config: {}\n");
  writeFileSync(path.join(root, "Pulumi.invalid.yaml"), "config: [a, b\n");
  writeFileSync(path.join(root, "Pulumi.short.yml"), "config: {}\n");
  afterAll(() => {
    rmSync(root, { recursive: true, force: true });
  });

  it("returns the text of the stack's file", () => {
    expect(readStackFile(root, "prod")).toBe("config: {}\n");
  });

  it.each(["staging", "", "../prod", "prod/../prod"])(
    "rejects the unknown stack '%s' and lists the existing ones",
    (stack) => {
      expect(() => readStackFile(root, stack)).toThrow(
        new StackFileError(
          `stack: Pulumi.${stack}.yaml does not exist, got "${stack}". Fix: use one of the existing stacks: invalid, prod`,
        ),
      );
    },
  );

  it("suggests to rename a file with the extension yml", () => {
    expect(() => readStackFile(root, "short")).toThrow(
      "rename Pulumi.short.yml to Pulumi.short.yaml",
    );
  });

  it("rejects invalid YAML with its line", () => {
    expect(() => readStackFile(root, "invalid")).toThrow(
      /^Pulumi\.invalid\.yaml: line 2: .* Fix: /,
    );
  });

  it("decodes the line ends of old Macs", () => {
    writeFileSync(path.join(root, "Pulumi.prod.yaml"), "config:\r  hybrid:a: b\r");
    expect(readStackFile(root, "prod")).toBe("config:\n  hybrid:a: b\n");
  });

  it("rejects Latin-1 in a comment, as the engine does", () => {
    writeFileSync(path.join(root, "Pulumi.prod.yaml"), "config: {}\n# größe\n", "latin1");
    expect(() => readStackFile(root, "prod")).toThrow("line 2: expected UTF-8");
  });
});
