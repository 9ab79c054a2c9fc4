import {
  appendFileSync,
  copyFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { recipientOf } from "../../cli/backups/state/identity";
import { loadBackupSettings } from "../../cli/backups/state/settings";
import { type CommandInput, type FakeProgram, runHybrid } from "../support/runHybrid";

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
  expect(calls).toEqual([
    expect.stringMatching(/^pulumi config set .* --config-file \S+ --secret apps:smtp$/),
  ]);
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

it("generates the identity of the state's backups once, and keeps the keys of Sealed Secrets", async () => {
  const first = await secret("generate", { env });
  expect([first.stdout, first.calls]).toEqual([
    expect.stringContaining("generated keys/age-identity.txt"),
    [],
  ]);
  const { recipients } = await loadBackupSettings(directory, {}, "backup");
  expect(recipients).toEqual([await recipientOf(directory)]);
  expect((await secret("generate", { env })).stdout).toContain("nothing was changed");
});

it("generates no identity if the backups have a recipient", async () => {
  writeFileSync(path.join(directory, "backup.yaml"), "recipients: [age1other]\n");
  const { stdout, calls } = await secret("generate", { env });
  expect([stdout, calls]).toEqual([expect.stringContaining("nothing was changed"), []]);
});

const latin1 = Buffer.from("Grüße-2026", "latin1");

it.each([
  ["Windows-1252", latin1],
  ["a NUL", Buffer.from("Grü\0ße")],
  ["UTF-16 without a byte order mark", Buffer.from("Gruesse", "utf16le")],
  ["truncated UTF-16", Buffer.from("\uFEFFGrüße", "utf16le").subarray(0, -1)],
  ["truncated UTF-8", Buffer.from("Grü").subarray(0, -1)],
])("refuses %s from a file and from standard input", async (_, input) => {
  writeFileSync(path.join(directory, "value"), input);
  for (const line of ["set apps:smtp", "set smtpPassword --from-file value"]) {
    const { code, stderr, stored } = await secret(line, { env, input });
    expect([code, stored]).toEqual([2, []]);
    expect(stderr).toMatch(/expected a text in UTF-8, got binary data .* Fix: save it as UTF-8/);
    expect(stderr).not.toContain("Gr");
  }
});

it.each<readonly [string, string | Buffer, string]>([
  ["apps:key", "\uFEFF Grüße \r\n", " Grüße "],
  ["apps:key", Buffer.from("\uFEFFGrüße\r\n", "utf16le"), "Grüße"],
  ["apps:key", "a\rb\t\uFFFD", "a\rb\t\uFFFD"],
  ["apps:key", "first\r\nlast\r\n", "first\r\nlast\r\n"],
  ["apps:key", "-----BEGIN-----\n-----END-----\n", "-----BEGIN-----\n-----END-----\n"],
  ["smtpPassword", " pass word\u00a0\n", " pass word\u00a0"],
  ["hcloudToken", " t0ken \r\n\r\n", "t0ken"],
])("stores %s from %j as %j", async (key, input, value) => {
  const { stored } = await secret(`set ${key}`, { env, input });
  expect(stored).toEqual([[`${value}\n`, "recorded"]]);
});

it.each(["first\rlast", "first\n last", "a\tb", "Gr\uFFFDe"])(
  "refuses %j at the prompt, which would change it",
  async (pasted) => {
    const { stderr, stored } = await secret("set apps:key", { env, answers: [pasted] });
    expect(stored).toEqual([]);
    expect(stderr).toContain("Fix: hybrid secret set apps:key --from-file <file> --stack prod");
  },
);

it("keeps what another command has written to the stack file meanwhile", async () => {
  const file = path.join(directory, "Pulumi.prod.yaml");
  const pulumi: FakeProgram = (args) => {
    appendFileSync(args[args.indexOf("--config-file") + 1] ?? "", "# this command\n");
    appendFileSync(file, "# the other one\n");
    return {};
  };
  const given = { directory, env, input: "value", programs: { pulumi } };
  const { code, stderr } = await runHybrid("secret set apps:key", given);
  expect([code, stderr]).toEqual([1, expect.stringContaining("changed during this run")]);
  expect(readFileSync(file, "utf8")).toBe(`${readFileSync(recorded, "utf8")}# the other one\n`);
});
