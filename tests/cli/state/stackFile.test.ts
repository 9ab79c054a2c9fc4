import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Archive } from "../../../cli/backups/state/archive";
import { createStack } from "../../../cli/backups/state/restore";
import {
  restoreFilesBeside,
  restoreStackFile,
  secretsProviderOf,
} from "../../../cli/backups/state/stackFile";
import { fakeContext, fakeMachine } from "../../support/runHybrid";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-stack-file-"));
const file = path.join(directory, "Pulumi.prod.yaml");
const text = "encryptionsalt: v1:a\nconfig: { hybrid:a: 1 }\n";
const archive: Archive = {
  project: "hybrid",
  stack: "prod",
  time: new Date(),
  pulumiVersion: "3.259.0",
  state: "{}",
  files: { "Pulumi.prod.yaml": text },
};

let machine = fakeMachine();
const restore = (from = archive): void => {
  restoreStackFile(from, fakeContext({ directory }, machine));
};

beforeEach(() => {
  machine = fakeMachine({ programs: { pulumi: () => ({}) } });
  rmSync(file, { force: true });
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

describe("the stack file of a backup", () => {
  it("is restored if it does not exist", () => {
    restore();
    expect(readFileSync(file, "utf8")).toBe(text);
  });

  it("is restored after a killed restore left an incomplete file", () => {
    writeFileSync(`${file}.hybrid-99999999-0123abcd`, "encryp");
    restore();
    expect(readFileSync(file, "utf8")).toBe(text);
    expect(readdirSync(directory)).toEqual(["Pulumi.prod.yaml"]);
  });

  it("does not replace an existing file", () => {
    writeFileSync(file, `${text}# newer\n`);
    restore();
    expect(readFileSync(file, "utf8")).toContain("# newer");
    expect(machine.printed.stdout).toContain("differs from the backup");
  });

  it.each(["encryptionsalt: v1:b\n", "secretsprovider: awskms://key\nencryptedkey: abc\n", ""])(
    "is not restored if the existing file uses another encryption key: %j",
    (other) => {
      writeFileSync(file, other);
      expect(restore).toThrow("mv Pulumi.prod.yaml Pulumi.prod.yaml.other");
      expect(readFileSync(file, "utf8")).toBe(other);
    },
  );

  it("is compared by its text, whatever its encoding", () => {
    writeFileSync(file, Buffer.from(`\uFEFF${text}`, "utf16le"));
    restore();
    expect(machine.printed.output).toBe("");
  });

  it("is not created if the backup contains none", () => {
    restore({ ...archive, files: {} });
    expect(existsSync(file)).toBe(false);
  });
});

it("restores the missing files beside the stack file, inside the project only", () => {
  const project = path.join(directory, "project");
  const restoreAll = (files: Archive["files"]): void => {
    restoreFilesBeside({ ...archive, files }, fakeContext({ directory: project }));
  };
  restoreAll({ "zones/a.zone": "a", "../outside": "b", "Pulumi.yaml": "c" });
  restoreAll({ "zones/a.zone": "older" });
  expect(readFileSync(path.join(project, "zones/a.zone"), "utf8")).toBe("a");
  expect([readdirSync(directory), readdirSync(project)]).toEqual([["project"], ["zones"]]);
  rmSync(project, { recursive: true });
});

it("creates no stack while Pulumi would change a value of its file", async () => {
  const context = fakeContext({ directory, stack: "prod" }, machine);
  writeFileSync(file, "config: {apps: [{env: {VERSION: 1.10}}]}\n");
  await expect(createStack(context)).rejects.toThrow('write "1.10"');
  expect(machine.calls).toEqual([]);
  writeFileSync(file, 'config: {apps: [{env: {VERSION: "1.10"}}]}\n');
  await createStack(context);
  expect(machine.calls).toEqual(["pulumi stack init prod --non-interactive --no-select"]);
});

describe("the secrets provider", () => {
  it.each([
    {
      what: "a key",
      content: "secretsprovider: awskms://alias/state\n",
      provider: "awskms://alias/state",
    },
    { what: "a passphrase", content: text, provider: undefined },
    { what: "an empty file", content: "", provider: undefined },
  ])("of a stack with $what is $provider", ({ content, provider }) => {
    writeFileSync(file, content);
    expect(secretsProviderOf(directory, "prod")).toBe(provider);
  });

  it("is undefined without a stack file", () => {
    expect(secretsProviderOf(directory, "prod")).toBeUndefined();
  });
});
