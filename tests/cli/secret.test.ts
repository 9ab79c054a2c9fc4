import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type CommandInput, runHybrid } from "../support/runHybrid";

/** Pulumi wrote its salt for the passphrase `recorded`. */
const recorded = path.join(__dirname, "../compatibility/f4e3235/Pulumi.prod.yaml");

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-secret-"));
  copyFileSync(recorded, path.join(directory, "Pulumi.prod.yaml"));
  for (const name of ["Pulumi.yaml", "package.json"])
    writeFileSync(path.join(directory, name), "{}");
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

async function secret(line: string, given: Partial<CommandInput> = {}) {
  const stored: unknown[] = [];
  const result = await runHybrid(`secret ${line}`, {
    directory,
    ...given,
    programs: {
      pulumi: (_, { input, env }) => {
        stored.push([input, env?.["PULUMI_CONFIG_PASSPHRASE"]]);
        return {};
      },
    },
  });
  return { ...result, stored };
}

const env = { PULUMI_CONFIG_PASSPHRASE: "recorded" };

it("asks for the passphrase until it is correct, then for the value, and shows neither", async () => {
  const { code, stderr, output, stored } = await secret("set hcloudToken", {
    answers: ["wrong\rrecorded", " t0ken "],
  });
  expect(stderr).toMatch(/Passphrase of the stack prod[^]*Incorrect passphrase[^]*hcloudToken/);
  expect([code, stored]).toEqual([0, [["t0ken\n", "recorded"]]]);
  expect(output).not.toMatch(/t0ken|recorded/);
});

it("sets nothing after Ctrl-C at the prompt", async () => {
  const { stderr, stored } = await secret("set hcloudToken", { env, answers: [] });
  expect([stderr, stored]).toEqual([
    expect.stringContaining("interrupted: nothing was changed"),
    [],
  ]);
});

it("reads a value from standard input, and passes it in no argument", async () => {
  const { stdout, calls, stored } = await secret("set apps:smtp", { env, input: " pass \n" });
  expect(stdout).toContain("apps:smtp is set in Pulumi.prod.yaml");
  expect(stored).toEqual([[" pass \n", "recorded"]]);
  expect(calls).toEqual(["pulumi config set --non-interactive --stack prod --secret apps:smtp"]);
});

it("refuses more than 1 MiB from standard input", async () => {
  const { stderr, calls } = await secret("set apps:smtp", { env, input: "a".repeat(1_048_577) });
  expect(stderr).toContain("apps:smtp: expected at most 1 MiB");
  expect(calls).toEqual([]);
});

it("lists the secrets without a passphrase and without Pulumi", async () => {
  const { stdout, calls } = await secret("list --json");
  expect(JSON.parse(stdout)).toContainEqual({ key: "hcloudToken", isNeeded: true, state: "set" });
  expect(calls).toEqual([]);
});

it("keeps the keys of Sealed Secrets", async () => {
  const { stdout, calls } = await secret("generate", { env });
  expect([stdout, calls]).toEqual([expect.stringContaining("nothing was changed"), []]);
});
