import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run, runSync } from "../../../base/processes";
import { program, root } from "../../../base/root";
import { offlineEnvironment } from "../../../simulation/engine/offlineEnvironment";

/* `hybrid` as a process, with the real Pulumi CLI, in a project on a small tmpfs without a free block. */

const folder = mkdtempSync(path.join(tmpdir(), "hybrid-full-disk-"));
const at = (...names: readonly string[]): string => path.join(folder, ...names);
const env = offlineEnvironment(root, { home: at("home"), state: at("state") }, process.env);
const ownMounts = ["--mount", "--map-root-user"];
const canMount =
  runSync("unshare", [...ownMounts, "mount", "-t", "tmpfs", "-o", "size=4k", "none", folder])
    .code === 0;

const onFullDisk = `
mount -t tmpfs -o size=128k none disk && cp -a before/. disk && cd disk || exit 99
cat /dev/zero >filler 2>/dev/null
"$@"; code=$?
rm filler && cp -a . ../after && exit $code`;

afterAll(() => {
  rmSync(folder, { recursive: true });
});

(canMount ? it : it.skip)("'secret set' leaves the stack file as it was", async () => {
  for (const name of ["home", "state", "before", "disk"]) mkdirSync(at(name));
  writeFileSync(at("before", "package.json"), "{}");
  writeFileSync(at("before", "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
  cpSync(path.join(root, "examples", "Pulumi.one-vps.yaml"), at("before", "Pulumi.main.yaml"));
  expect(runSync("pulumi", ["stack", "init", "main"], { cwd: at("before"), env }).code).toBe(0);

  const hybrid = [process.execPath, ...program("cli/main.ts"), "secret", "set", "apps:key"];
  const { code, stderr } = await run(
    "unshare",
    [...ownMounts, "sh", "-c", onFullDisk, "sh", ...hybrid],
    { cwd: folder, env, input: "s".repeat(6_000) },
  );
  const textIn = (name: string): string => readFileSync(at(name, "Pulumi.main.yaml"), "utf8");
  expect(textIn("after")).toBe(textIn("before"));
  expect(readdirSync(at("after")).filter((name) => name.startsWith("Pulumi.main"))).toHaveLength(1);
  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/Pulumi.main.yaml: was not written, got the error ENOSPC. Fix: free/),
  ]);
});
