import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { findDamageScript } from "../../../platform/backups/components/scripts";

const [missing, unread] = ["a".repeat(64), "b".repeat(64)];

/** Beside a missing pack, restic 0.18 omits its notice on additional files. It names such a pack only with `--verbose`. */
const restic = `#!/bin/sh
[ "$1" = check ] || exit 0
case "$*" in *--verbose*) echo "pack ${unread}: not referenced in any index" ;; esac
printf '%s\\n' "pack ${missing}: does not exist" "Fatal: repository contains errors" >&2
exit 1
`;

it("a missing pack does not hide a pack that no index has", () => {
  const pod = mkdtempSync(path.join(tmpdir(), "repair-"));
  try {
    mkdirSync(path.join(pod, "bin"));
    writeFileSync(path.join(pod, "bin/restic"), restic, { mode: 0o755 });
    const variables = { FOLDER: pod, FOLDER_URL: pod, REPOSITORY: "wiki", BACKUP_KEY: "key" };
    const { stdout } = spawnSync("bash", ["-c", findDamageScript.replaceAll("/tmp", pod)], {
      encoding: "utf8",
      env: { PATH: process.env["PATH"], ...variables },
    });
    expect(stdout).toBe(`damage found\ndamage unread\ndamage missing ${missing}\n`);
  } finally {
    rmSync(pod, { recursive: true });
  }
});
