import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  MissingProgramError,
  outputOf,
  run,
  type RunOptions,
  runSync,
} from "../../../base/processes";
import { pulumiArguments, runPulumi, runPulumiSync } from "../../../base/pulumi/process";

const shell = (script: string, options?: RunOptions) => run("sh", ["-c", script], options);

/** Runs a script, and acts at its first output. */
function afterFirstOutput(script: string, act: () => void, options: RunOptions) {
  return shell(script, { ...options, onOutput: jest.fn().mockImplementationOnce(act) });
}

const interrupt = (): void => void process.emit("SIGINT", "SIGINT");

it("returns the exit code, and the streams both apart and together", async () => {
  const result = await shell("printf a; printf b >&2; exit 3");
  expect(result).toMatchObject({ code: 3, stdout: "a", stderr: "b", isTimedOut: false });
  expect(["ab", "ba"]).toContain(result.output);
});

it("returns 128 plus the number of a signal", async () => {
  expect((await shell("kill -TERM $$")).code).toBe(143);
  expect(runSync("sh", ["-c", "kill -TERM $$"]).code).toBe(143);
});

it("passes binary data, and characters that span two chunks", async () => {
  const [binary, text] = [Buffer.from([0xff, 0, 0xc3]), "€".repeat(500_000)];
  expect((await run("cat", [], { input: binary })).bytes).toEqual(binary);
  expect((await run("cat", [], { input: text })).stdout === text).toBe(true);
});

it("ends with a program that does not read its input, or has none", async () => {
  expect((await shell("exit 2", { input: Buffer.alloc(2 ** 22) })).code).toBe(2);
  expect((await run("cat", [])).code).toBe(0);
});

it("keeps the input out of the error of a failed program", async () => {
  await expect(
    outputOf("sh", ["-c", "cat; echo no >&2; exit 4"], { input: "secret" }),
  ).rejects.toThrow(/^sh -c cat; echo no >&2; exit 4: exit code 4\nno$/);
});

it("names the fix for a missing program, and tells it from a missing directory", async () => {
  const [env, message] = [{ PATH: "/missing" }, "helm is not installed. Fix: hybrid tools"];
  const missing = run("helm", [], { env });
  await expect(missing).rejects.toThrow(MissingProgramError);
  await expect(missing).rejects.toThrow(message);
  expect(runSync("helm", [], { env })).toEqual({ code: 127, stdout: "", stderr: message });
  await expect(shell("", { cwd: "/missing" })).rejects.toThrow("working directory does not exist");
});

it.each([
  { interrupts: "program", code: 7, output: "ready\n" },
  { interrupts: "nobody", code: 0, output: "ready\ndone\n" },
] as const)("forwards an interrupt to $interrupts", async ({ interrupts, ...expected }) => {
  const listeners = process.listenerCount("SIGINT");
  const script = `sleep ${interrupts === "nobody" ? 0.2 : 600} & trap 'kill $!; exit 7' INT; echo ready; wait; echo done`;
  expect(await afterFirstOutput(script, interrupt, { interrupts })).toMatchObject(expected);
  expect(process.listenerCount("SIGINT")).toBe(listeners);
});

it("forwards an interrupt to the children of a program", async () => {
  const script = "trap : INT; sh -c 'echo; exec sleep 30'; echo $?";
  const { output } = await afterFirstOutput(script, interrupt, { interrupts: "group" });
  expect(output.trim()).toBe("130");
});

it("gives a program its own process group only on request", async () => {
  const leadsGroup = "kill -0 -$$";
  expect((await shell(leadsGroup, { interrupts: "nobody" })).code).toBe(0);
  expect((await shell(leadsGroup)).code).not.toBe(0);
});

it("waits for the cleanup of an aborted program, and starts none afterwards", async () => {
  const controller = new AbortController();
  const { signal } = controller;
  const script = "sleep 600 & trap 'kill $!; echo clean; exit 5' TERM; echo; wait";
  const result = await afterFirstOutput(
    script,
    () => {
      controller.abort();
    },
    { signal },
  );
  expect(result).toMatchObject({ code: 5, output: "\nclean\n" });
  await expect(shell("", { signal })).rejects.toThrow("aborted");
});

it("kills a program after its timeout, even if its child holds the output open", async () => {
  const script = "(while echo; do sleep 0.05; done) & wait";
  expect(await shell(script, { timeoutSeconds: 0.1 })).toMatchObject({
    code: 137,
    isTimedOut: true,
  });
});

it.each([
  ["stack export", "stack export --non-interactive --stack a"],
  ["config set key -- -1", "config set key --non-interactive --stack a -- -1"],
  ["up --target urn", "up --non-interactive --stack a --target urn"],
])("adds Pulumi's options to '%s'", (args, expected) => {
  expect(pulumiArguments(args.split(" "), "a").join(" ")).toBe(expected);
});

it("runs Pulumi without prompts and without its update check", async () => {
  const PATH = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
  try {
    writeFileSync(path.join(PATH, "pulumi"), '#!/bin/sh\necho "$PULUMI_SKIP_UPDATE_CHECK $*"', {
      mode: 0o700,
    });
    const expected = { code: 0, stdout: "true whoami --non-interactive\n" };
    expect(await runPulumi(["whoami"], { env: { PATH } })).toMatchObject(expected);
    expect(runPulumiSync(["whoami"], { env: { PATH } })).toMatchObject(expected);
  } finally {
    rmSync(PATH, { recursive: true });
  }
});

it.each([
  ["preview --json", undefined, "true"],
  ["preview", "false", "true"],
  ["import --preview-only --json", undefined, "true"],
  ["up --yes", "true", "unset"],
  ["up --message --preview-only", "1", "unset"],
  ["up --stack preview", "true", "unset"],
  ["refresh --yes", "true", "unset"],
  ["destroy --yes", "true", "unset"],
  ["import --yes", "true", "unset"],
  ["state delete preview", "true", "unset"],
])(
  "'pulumi %s' with PULUMI_SKIP_CHECKPOINTS=%s in the environment gets: %s",
  async (line, PULUMI_SKIP_CHECKPOINTS, stdout) => {
    const PATH = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
    const env = Object.freeze({ PATH, PULUMI_SKIP_CHECKPOINTS });
    try {
      const script = '#!/bin/sh\nprintf %s "${PULUMI_SKIP_CHECKPOINTS-unset}"';
      writeFileSync(path.join(PATH, "pulumi"), script, { mode: 0o700 });
      expect(await runPulumi(line.split(" "), { env })).toMatchObject({ stdout });
      expect(runPulumiSync(line.split(" "), { env })).toMatchObject({ stdout });
    } finally {
      rmSync(PATH, { recursive: true });
    }
  },
);
