import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runSync } from "../../base/processes";
import { root } from "../../base/root";

it.each([
  [
    "README.md",
    "`hybrid preview`, `make test`, `kubectl logs -l a=b --tail 99`, `kubectl logs a`",
    ["npx -y hybrid up", "make preview", "kubectl -n a logs -l a=b"],
  ],
  [
    "CONTRIBUTING.md",
    'npm install --allow-git=root "$(tools/packageUrl.sh)" && npm ci --allow-git=root',
    ['npm install --prefix . "$(tools/packageUrl.sh)"', "- run: npm ci", "git pull && npm ci"],
  ],
  [
    "api.ts",
    '// powerdns-operator 0.6.0 takes requests from 0.0.0.0/0, in `version: "0.7.0"`',
    ["// Up to 0.3.0, it differed", "/** 0.7.0 wrote it. */", "// as earlier releases did"],
  ],
  [
    "Makefile",
    "read -r line; declare -a list",
    [
      "start=$EPOCHREALTIME",
      "mapfile lines",
      "declare -A table",
      "${name,,}",
      "${list:1:-1}",
      "exec {file}>log",
      "make |& tee",
      "wait -n",
      "read -r -t 1",
    ],
  ],
])("names each wrong line of %s, and accepts %s", (file, right, wrong) => {
  const cwd = mkdtempSync(path.join(tmpdir(), "hybrid-texts-"));
  writeFileSync(path.join(cwd, file), [...wrong, right].join("\n"));
  const linter = path.join(root, "tools/scripts/lintTexts.js");
  const { code, stdout } = runSync(process.execPath, [linter], { cwd });
  rmSync(cwd, { recursive: true });
  const places = wrong.map((_, index) => `${file}:${index + 1}:`);
  expect([code, stdout.match(/^\S+/gm)]).toEqual([1, places]);
});
