import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { findPassphrase } from "../../../cli/backups/keys";
import { readSheet } from "../../../cli/backups/sheet/readSheet";
import { formatSheet, parseSheet, passphrasesOnSheet } from "../../../cli/backups/sheet/sheet";
import { passphrasesOf } from "../../../cli/backups/state/authentication";
import { writeKeys } from "../../../cli/backups/state/fetchProject";
import { printableLines } from "../../../cli/base/terminal/printable";
import { isPassphraseOf, passphraseFile } from "../../../cli/stack/passphrase";
import { PassphraseCipher } from "../../../base/secrets/passphraseCipher";
import { fakeContext, fakeMachine } from "../../support/runHybrid";

/** Pulumi wrote its salt for the passphrase `recorded`. */
const recorded = path.join(__dirname, "../../compatibility/f4e3235/Pulumi.prod.yaml");

it("recognizes the passphrase of a salt that Pulumi wrote", () => {
  const [, salt = ""] = /^encryptionsalt: (.*)/.exec(readFileSync(recorded, "utf8")) ?? [];
  expect(["recorded", "recorded "].map((one) => isPassphraseOf(salt, one))).toEqual([true, false]);
});

describe("the passphrase without a terminal", () => {
  let directory: string;
  const ensure = async (): Promise<string | undefined> => {
    await fakeContext({ directory, stack: "prod" }).prepare({ tools: [], passphrase: "required" });
    return process.env["PULUMI_CONFIG_PASSPHRASE"];
  };
  const save = (content: string | Buffer): void => {
    mkdirSync(path.dirname(passphraseFile(directory, "prod")));
    writeFileSync(passphraseFile(directory, "prod"), content);
  };

  beforeEach(() => {
    directory = mkdtempSync(path.join(tmpdir(), "hybrid-passphrase-"));
    copyFileSync(recorded, path.join(directory, "Pulumi.prod.yaml"));
    jest.replaceProperty(process, "env", {});
  });
  afterEach(() => {
    jest.restoreAllMocks();
    rmSync(directory, { recursive: true });
  });

  it.each(["PULUMI_CONFIG_PASSPHRASE", "PULUMI_CONFIG_PASSPHRASE_FILE"])(
    "comes from its file if %s belongs to another stack",
    async (name) => {
      save("recorded");
      process.env[name] = "other";
      expect(await ensure()).toBe("recorded");
    },
  );

  it("of the shell still authenticates an older backup, if its file opens the stack", async () => {
    save("recorded");
    process.env["PULUMI_CONFIG_PASSPHRASE"] = "earlier";
    await ensure();
    expect(passphrasesOf(directory, "prod")).toEqual(["recorded", "earlier"]);
    // It can belong to another stack, so no program inherits it.
    expect(Object.values(process.env)).not.toContain("earlier");
  });

  const utf16 = Buffer.from("\uFEFFrecorded\r\n", "utf16le");

  describe.each(["keys/", "PULUMI_CONFIG_PASSPHRASE_FILE"])("in %s", (source) => {
    it.each<[string, string | Buffer]>([
      ["no line end", "recorded"],
      ["CRLF", "recorded\r\n"],
      ["spaces, tabs and empty lines", "\n \trecorded \t\n\n"],
      ["a no-break space", "recorded\u00A0\n"],
      ["a byte order mark", "\uFEFFrecorded\n"],
      ["UTF-16", utf16],
      ["UTF-16 in the other byte order", Buffer.from(utf16).swap16()],
    ])("is read from a file with %s", async (_case, content) => {
      if (source === "keys/") save(content);
      else writeFileSync((process.env[source] = path.join(directory, "file")), content);
      expect(passphrasesOf(directory, "prod")).toContain("recorded");
      expect(await ensure()).toBe("recorded");
    });
  });

  it.each<[string, string | Buffer, string | undefined]>([
    ["a byte order mark, which Pulumi keeps", "\uFEFFmine\r\n", "\uFEFFmine"],
    ["the white space of Unicode", "\u0085\u3000mine\u00A0\n", "mine"],
    ["Latin-1", Buffer.from("gr\u00FCn", "latin1"), undefined],
    ["UTF-16", utf16, undefined],
  ])("of a new stack is what Pulumi reads from a file with %s", (_case, content, expected) => {
    const env = { PULUMI_CONFIG_PASSPHRASE_FILE: path.join(directory, "file") };
    writeFileSync(env.PULUMI_CONFIG_PASSPHRASE_FILE, content);
    const read = (): string | undefined => findPassphrase(directory, "new", env)?.text;
    if (expected === undefined) expect(read).toThrow("expected a file with text in UTF-8");
    else expect(read()).toBe(expected);
  });

  it("is left to Pulumi if its file is no text", async () => {
    const file = path.join(directory, "file");
    writeFileSync((process.env["PULUMI_CONFIG_PASSPHRASE_FILE"] = file), Buffer.of(255, 1, 2));
    expect(await ensure()).toBeUndefined();
  });

  it("can be empty, and then authenticates no backup", async () => {
    save("\n");
    expect([await ensure(), passphrasesOf(directory, "prod")]).toEqual(["", []]);
  });

  const keys = { project: "hybrid", stack: "prod", remote: "/backups", identity: "identity" };

  it.each([
    "ends ",
    "\tstarts",
    "   ",
    "line\n",
    "return\r",
    "two\r\nlines\u2028",
    "\uFEFFmarked",
    '"quoted" \\n #',
    "пароль 合言葉 می\u200Cخواهم 👩\u200D🔧",
  ])("%j gets through a printed sheet and keys/", async (passphrase) => {
    const { encryptionSalt } = new PassphraseCipher(passphrase);
    writeFileSync(path.join(directory, "Pulumi.prod.yaml"), `encryptionsalt: ${encryptionSalt}`);
    const machine = fakeMachine();
    const context = fakeContext({ directory }, machine);
    const sheet = parseSheet(printableLines(formatSheet({ ...keys, passphrase })));
    writeKeys(context, sheet);
    writeKeys(context, sheet);
    expect(machine.printed.output).toBe("");
    expect(passphrasesOf(directory, "prod")).toContain(passphrase);
    expect(await ensure()).toBe(passphrase);
  });

  it.each([
    ["ends ", "ends "],
    ['"ends " ', "ends "],
    ['"starts', '"starts'],
    ["pasted ", "pasted"],
  ])("that is typed for a sheet as %j can be %j", async (typed, passphrase) => {
    const answers = ["hybrid", "prod", "", keys.remote, keys.identity, typed];
    const sheet = await readSheet(fakeContext({}, fakeMachine({ answers })).terminal, undefined);
    expect(passphrasesOnSheet(sheet)).toContain(passphrase);
  });

  it("comes from the variable if the file is outdated, also if that is empty", async () => {
    save("earlier");
    process.env["PULUMI_CONFIG_PASSPHRASE"] = "";
    expect(await ensure()).toBe("");
  });

  it("is reported as missing, with both sources", async () => {
    await expect(ensure()).rejects.toThrow(
      "PULUMI_CONFIG_PASSPHRASE: is not set, and keys/prod.passphrase does not exist. Fix: ",
    );
  });

  it("is not needed by a stack with another secrets provider", async () => {
    writeFileSync(path.join(directory, "Pulumi.prod.yaml"), "secretsprovider: awskms://alias/a\n");
    expect(await ensure()).toBeUndefined();
  });
});
