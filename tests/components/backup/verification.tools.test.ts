import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { maintenanceScript } from "../../../platform/backups/components/scripts";
import { run } from "../../../base/processes";

/* The script runs with stubs of restic and rclone. The drill `volumes` has the real programs. */

const stubs = {
  restic: `case $1 in
check)
  echo "$*" >>checks
  [ -z "$IS_DAMAGED" ] || { echo "Fatal: repository contains errors" >&2; exit 1; } ;;
snapshots) echo [] ;;
esac`,
  rclone: `case $3 in
lsf) echo wiki ;;
lsjson) echo [] ;;
cat) [ -z "$IS_UNREADABLE" ] && cat record ;;
rcat) cat >record ;;
esac`,
};

let pod: string;
beforeEach(() => {
  pod = mkdtempSync(path.join(tmpdir(), "maintenance-"));
  mkdirSync(path.join(pod, "bin"));
  for (const [name, script] of Object.entries(stubs)) {
    writeFileSync(path.join(pod, "bin", name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  for (const name of ["checks", "record"]) writeFileSync(path.join(pod, name), "");
});
afterEach(() => {
  rmSync(pod, { recursive: true });
});

const read = (name: string): string => readFileSync(path.join(pod, name), "utf8");
const readParts = (): readonly string[] =>
  read("checks").match(/(?<=--read-data-subset )\S+/g) ?? [];

async function maintain(variables: NodeJS.ProcessEnv = {}): Promise<number> {
  const script = maintenanceScript({ retentionDays: 30, verifyRuns: 2 }).replaceAll("/tmp", pod);
  const bucket = { FOLDER: "bucket", FOLDER_URL: "s3:bucket", BACKUP_KEY: "key" };
  const env = { PATH: process.env["PATH"], ...bucket, ...variables };
  return (await run("bash", ["-c", script], { env })).code;
}

it("reads the next part of the data in each run, and starts again after the last", async () => {
  expect([await maintain(), await maintain(), await maintain()]).toEqual([0, 0, 0]);
  expect(readParts()).toEqual(["1/2", "2/2", "1/2"]);
});

it("reads a damaged part again in the next run", async () => {
  expect(await maintain({ IS_DAMAGED: "1" })).toBe(1);
  expect(read("faults")).toBe("damaged wiki\n");
  await maintain();
  expect(readParts()).toEqual(["1/2", "1/2"]);
});

it("reports the bucket if the record of the last part is unreadable", async () => {
  expect(await maintain({ IS_UNREADABLE: "1" })).toBe(1);
  expect([read("faults"), readParts()]).toEqual(["unreadable wiki\n", []]);
});
