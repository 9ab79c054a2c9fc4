import { chmodSync, lstatSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { rewriteFile } from "../../cli/base/files/newFile";
import { withTemporaryFolder } from "../../config/base/temporaryFolder";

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
