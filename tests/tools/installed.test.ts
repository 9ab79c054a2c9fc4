import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../config/root";

it.each([
  ["v1.12.11", false],
  ["v1.13.6", false],
  ["v1.13.8", false],
  ["v1.13.9", true],
  ["v1.13.10", true],
  ["v1.14.0", false],
])("uses the talosctl %s on PATH, and keeps the links to it: %s", (version, isUsed) => {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-installed-"));
  const [talosctl, bin] = [path.join(directory, "talosctl"), path.join(directory, ".tools/bin")];
  const links = ["talos-config", "talosctl"];
  try {
    const script = `#!/bin/sh\nprintf 'Client:\\n\\tTag: ${version}\\n\\tGo version: go1.26.6\\n'\n`;
    writeFileSync(talosctl, script, { mode: 0o700 });
    mkdirSync(bin, { recursive: true });
    for (const link of links) symlinkSync(talosctl, path.join(bin, link));
    const output = execFileSync(path.join(root, "tools/installed.sh"), ["talosctl", "1.13.9"], {
      cwd: directory,
      env: { PATH: `${directory}:/usr/bin:/bin` },
      encoding: "utf8",
    });
    expect([output.trim(), readdirSync(bin)]).toEqual(isUsed ? [talosctl, links] : ["", []]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
