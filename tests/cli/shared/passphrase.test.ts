import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { isPassphraseOf, passphraseFile } from "../../../cli/stack/passphrase";
import { fakeContext } from "../../support/runHybrid";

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

  it.each(["utf8", "utf16le"] as const)("comes from its file in %s", async (encoding) => {
    save(Buffer.from("\uFEFFrecorded\r\n", encoding));
    expect(await ensure()).toBe("recorded");
  });

  it.each(["PULUMI_CONFIG_PASSPHRASE", "PULUMI_CONFIG_PASSPHRASE_FILE"])(
    "comes from its file if %s belongs to another stack",
    async (name) => {
      save("recorded");
      process.env[name] = "other";
      await ensure();
      expect(process.env).toEqual({ PULUMI_CONFIG_PASSPHRASE: "recorded" });
    },
  );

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
