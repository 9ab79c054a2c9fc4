import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { inspect } from "node:util";
import { thisMachine } from "../../../cli/base/machine";
import { PulumiCli } from "../../../base/pulumi/cli";
import { withFix } from "../../../base/pulumi/error";
import { isEmpty, parseState } from "../../../base/pulumi/state";
import { packageDirectory } from "../../../base/root";
import { fakePulumi } from "../../support/fakePulumi";
import { fakeContext } from "../../support/runHybrid";

const read = (file: string): string => readFileSync(path.join(packageDirectory, file), "utf8");

describe("a state", () => {
  it.each(["null", "{}"])("is empty with the deployment %s", (deployment) => {
    expect(isEmpty(parseState(`{"version": 3, "deployment": ${deployment}}`))).toBe(true);
  });

  it("is rejected without a deployment", () => {
    expect(() => parseState('{"version": 3}')).toThrow("not a valid state");
  });

  it("keeps every field for an import", () => {
    const text = read("tests/compatibility/f328bef9/state.json");
    expect(parseState(text)).toEqual(JSON.parse(text));
  });
});

describe("an error", () => {
  it.each([0, 255])("quotes no output of a query with the exit code %d", async (code) => {
    const pulumi = fakePulumi(() => ({ code, stdout: "hunter2" }));
    const results = await Promise.allSettled([
      pulumi.decryptedState(),
      pulumi.outputs(),
      pulumi.decryptedConfig(""),
    ]);
    expect(results.filter(({ status }) => status !== "rejected")).toEqual([]);
    expect(inspect(results, { depth: null })).not.toContain("hunter2");
  });

  it("has the whole output of another command, or its last line and the fix", async () => {
    const result = { code: 255, stdout: "a step\n", stderr: "error: incorrect passphrase\n" };
    const pulumi = fakePulumi(() => result).with({ stack: "prod" });
    await expect(pulumi.runOrFail(["up"])).rejects.toThrow(
      "'pulumi up --stack prod' failed:\na step\nerror: incorrect passphrase",
    );
    await expect(pulumi.with({ explain: withFix }).state()).rejects.toThrow(
      "pulumi stack: error: incorrect passphrase. Fix: export PULUMI_CONFIG_PASSPHRASE=",
    );
  });
});

describe("the process", () => {
  let directory: string;
  const install = (script: string): void => {
    writeFileSync(path.join(directory, "pulumi"), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  };
  beforeEach(() => {
    directory = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
    jest.replaceProperty(process, "env", {
      PATH: directory,
      TMPDIR: directory,
      AWS_CA_BUNDLE: "/ca.pem",
    });
  });
  afterEach(() => {
    jest.restoreAllMocks();
    rmSync(directory, { recursive: true });
  });

  it("gets the private authority of the backend, which rclone must not get", async () => {
    install('printf %s "$AWS_CA_BUNDLE"');
    expect(
      await fakeContext({ directory: ".", stack: "prod" }, thisMachine).pulumi.stateText(),
    ).toBe("/ca.pem");
  });

  it("has no directory that Ctrl-C could leave during a query", async () => {
    install("");
    const running = new PulumiCli().stateText();
    expect(readdirSync(directory)).toEqual(["pulumi"]);
    await running;
  });

  it("gets the stack only for a command that accepts it", async () => {
    install('printf %s "$*"');
    const pulumi = new PulumiCli({ stack: "prod" });
    expect(await pulumi.stateText()).toBe("stack export --non-interactive --stack prod");
    expect(await pulumi.version()).not.toContain("prod");
  });

  it("has a fix in the doctor if it is not installed", async () => {
    await expect(
      fakeContext({ directory: ".", stack: "prod" }, thisMachine).pulumi.state(),
    ).rejects.toHaveProperty("fix", expect.stringContaining("hybrid tools"));
  });
});
