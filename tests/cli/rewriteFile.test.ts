import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { rewriteFile } from "../../cli/base/files/newFile";
import { withTemporaryFolder } from "../../base/temporaryFolder";
import { replaceFile } from "../../base/replaceFile";

it.each(["600", "666"])("keeps the mode %s of a file, and the link to it", (mode) =>
  withTemporaryFolder("test", (folder) => {
    const [file, link] = [path.join(folder, "file"), path.join(folder, "link")];
    writeFileSync(file, "old");
    chmodSync(file, mode);
    symlinkSync(file, link);
    rewriteFile(link, "new");
    expect(readFileSync(file, "utf8")).toBe("new");
    expect((statSync(file).mode & 0o777).toString(8)).toBe(mode);
    expect(lstatSync(link).isSymbolicLink()).toBe(true);
    return Promise.resolve();
  }),
);

it.each([true, false])("writes through links to a file that exists: %s", (exists) =>
  withTemporaryFolder("test", (folder) => {
    const at = (name: string): string => path.join(folder, name);
    mkdirSync(at("vault/keys"), { recursive: true });
    if (exists) writeFileSync(at("vault/file"), "old", { mode: 0o644 });
    symlinkSync("vault/keys", at("keys"));
    symlinkSync("../file", at("keys/link"));
    symlinkSync(at("keys/link"), at("kubeconfig"));
    replaceFile(at("kubeconfig"), "new", 0o600);
    expect(readFileSync(at("vault/file"), "utf8")).toBe("new");
    expect(statSync(at("vault/file")).mode & 0o777).toBe(0o600);
    expect(lstatSync(at("kubeconfig")).isSymbolicLink()).toBe(true);
    symlinkSync("loop", at("loop"));
    expect(() => {
      replaceFile(at("loop"), "new");
    }).toThrow("loop: was not written, got the error ELOOP");
    return Promise.resolve();
  }),
);

it("removes the unfinished file of a killed writer, and not that of a running one", () =>
  withTemporaryFolder("test", (folder) => {
    const [killed, running] = [99_999_999, process.ppid].map(
      (pid) => `file.hybrid-${pid}-0123abcd`,
    );
    for (const name of [killed, running]) writeFileSync(path.join(folder, name ?? ""), "half");
    replaceFile(path.join(folder, "file"), "whole");
    expect(readdirSync(folder)).toEqual(["file", running]);
    return Promise.resolve();
  }));
