import { writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { recoveryVariable } from "../../../config/run/recoveryRun";
import { closeFakes, fakeProject, fakeStackFile } from "../../support/fakeCluster";
import { stateText } from "../../support/fakePulumi";
import { type FakeProgram, runHybrid } from "../../support/runHybrid";

afterEach(closeFakes);

/** Above the limit of Linux. */
const endedProcess = 2 ** 22 + 1;

/** @param holder the process that has locked the stack */
async function recovered(holder: number, previewError = "") {
  let isLocked = true;
  const pulumi: FakeProgram = (args, { env }) => {
    const [command] = args;
    if (command === "whoami") return { stdout: '{"url": "s3://state"}' };
    if (command === "cancel") isLocked = false;
    if (command === "refresh" && isLocked)
      return { code: 255, stderr: `currently locked: created by me@${hostname()} (pid ${holder})` };
    if (command !== "preview") return { stdout: stateText([]) };
    if (previewError || env?.[recoveryVariable] !== "true")
      return { code: 1, stderr: previewError };
    writeFileSync(args.at(-1) ?? "", "{}");
    return { stdout: '{"steps": []}' };
  };
  const directory = fakeProject({ "Pulumi.main.yaml": fakeStackFile() });
  return { ...(await runHybrid("recover", { directory, programs: { pulumi } })), isLocked };
}

describe("hybrid recover", () => {
  it("removes the lock of a killed run, and names the next command", async () => {
    const { code, stdout, isLocked } = await recovered(endedProcess);
    expect(stdout).toMatch(/removed the lock of a killed run.*Next: hybrid up --stack main/s);
    expect([code, isLocked]).toEqual([0, false]);
  });

  it("leaves the lock of a run that is active", async () => {
    const { code, stderr, isLocked } = await recovered(process.pid);
    expect(stderr).toContain("may still be active");
    expect([code, isLocked]).toEqual([1, true]);
  });

  it("prints the whole error of a failed preview", async () => {
    const { code, stderr } = await recovered(
      endedProcess,
      "error: the cause\nerror: preview failed",
    );
    expect(stderr).toContain("error: the cause");
    expect(code).toBe(1);
  });
});
