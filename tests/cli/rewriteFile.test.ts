import {
  chmodSync,
  lstatSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { rewriteFile } from "../../cli/base/files/newFile";
import { withTemporaryFolder } from "../../config/base/temporaryFolder";
import { replaceFile } from "../../config/base/replaceFile";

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
