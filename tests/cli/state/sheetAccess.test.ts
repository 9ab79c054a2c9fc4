import { createHmac } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { formatSheet, type Sheet } from "../../../cli/backups/sheet/sheet";
import { writeArchive } from "../../../cli/backups/state/archive";
import { encrypt } from "../../../cli/backups/state/encryption";
import { runningVersion } from "../../../cli/backups/state/hybridSource";
import { objectPath } from "../../../cli/backups/state/objectName";
import { checksumOf } from "../../../cli/base/files/checksum";
import { PassphraseCipher } from "../../../base/secrets/passphraseCipher";
import { fakeStackFile } from "../../support/fakeCluster";
import { pulumiProgram } from "../../support/fakePulumi";
import { privateRoot } from "../../support/privateRoot";
import { type FakeProgram, runHybrid } from "../../support/runHybrid";

/* Sheets that their owner has corrected, and backups that are newer than the sheet. */

const cipher = new PassphraseCipher("correct");
const backup = { endpoint: "https://127.0.0.1:2", bucket: "backups", prefix: "home" };
const keys = { accessKeyId: "key-id", secretKey: "first-key", passphrase: "correct" };
const stackFile = `${fakeStackFile({ backup })}  hybrid:backupAccessKeyId: {secure: "${cipher.encrypt(keys.accessKeyId)}"}
  hybrid:backupSecretKey: {secure: "${cipher.encrypt(keys.secretKey)}"}
encryptionsalt: ${cipher.encryptionSalt}
`;
const source = "https://example.org/h.git#abc";

let printed: Sheet;
let [directory, imported] = ["", ""];
let edits: string[] = [];
/** The accesses that the S3 service accepts. All lead to the same objects. */
let accepted: readonly Sheet[] = [];
const objects = new Map<string, Buffer>();

/** @param more is added to the document, as by a later format */
async function upload(
  release: { version: string; isClone: boolean },
  more = {},
  signer = cipher,
  npmrc?: string,
  code?: string,
): Promise<void> {
  const name = { project: "hybrid", stack: "prod", time: new Date(1e12 + objects.size) };
  const provider = { type: "passphrase", state: { salt: cipher.encryptionSalt } };
  const resources = [{ urn: "urn:pulumi:prod::hybrid::a:b:C::one", type: "a:b:C" }];
  const files = {
    ...(npmrc !== undefined && { ".npmrc": { base64: btoa(npmrc), isExecutable: false } }),
    ...(code !== undefined && { "custom/index.ts": { base64: btoa(code), isExecutable: false } }),
    ...(code !== undefined && {
      "custom/names.ts": { base64: btoa("// saved"), isExecutable: false },
    }),
    "package-lock.json": { base64: "", isExecutable: false },
  };
  const written = writeArchive({
    ...name,
    pulumiVersion: "3.259.0",
    state: JSON.stringify({ version: 3, deployment: { secrets_providers: provider, resources } }),
    files: { "Pulumi.yaml": "name: hybrid\n", "Pulumi.prod.yaml": stackFile },
    content: { hybrid: { ...release, source }, files, omitted: [] },
  });
  const textWith = (hmac?: string): string =>
    JSON.stringify({ ...(JSON.parse(written) as object), ...more, hmac }, null, 1);
  const hmac = createHmac("sha256", signer.keyFor("state backups"))
    .update(textWith())
    .digest("hex");
  const { ciphertext } = await encrypt(textWith(hmac), [
    await identityToRecipient(printed.identity ?? ""),
  ]);
  objects.set(objectPath({ ...name, checksum: checksumOf(ciphertext) }), ciphertext);
}

beforeEach(async () => {
  printed = {
    project: "hybrid",
    stack: "prod",
    ...backup,
    ...keys,
    identity: await generateX25519Identity(),
  };
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-sheet-"));
  writeFileSync(path.join(directory, "package.json"), "{}");
  [imported, edits, accepted] = ["", [], [printed]];
  objects.clear();
  await upload({ version: "0.4.0", isClone: false });
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const rclone: FakeProgram = ([verb, place = ""], { env = {} }) => {
  if (!place.startsWith("store:")) return { stdout: "[]" };
  const admits = ({ endpoint, bucket = "", prefix = "", secretKey }: Sheet): boolean =>
    [endpoint, secretKey].every((value) => Object.values(env).includes(value)) &&
    place.startsWith(`store:${bucket}/${prefix}/state`);
  if (!accepted.some(admits)) return { code: 1, stderr: "status code: 403" };
  if (verb === "cat") return { bytes: objects.get(place.split("/state/")[1] ?? "") ?? Buffer.of() };
  return {
    stdout: JSON.stringify([...objects].map(([Path, { length }]) => ({ Path, Size: length }))),
  };
};

const pulumi: FakeProgram = (all, options) =>
  pulumiProgram(imported ? [{ name: "prod" }] : [], (args, { input }) => {
    if (args[0] === "config")
      edits.push(
        [...args.slice(1), input ?? ""]
          .join(" ")
          .replace(/ --config-file \S+/, "")
          .trim(),
      );
    if (args[1] === "import") imported = String(input);
    return { stdout: imported };
  })(all, options);

const hybrid = (line: string, input = "") =>
  runHybrid(line, {
    directory,
    input,
    programs: { rclone, pulumi },
    env: { PULUMI_BACKEND_URL: `file://${directory}`, PULUMI_CONFIG_PASSPHRASE: "correct" },
  });

async function fetchWith(corrections: Partial<Sheet>): Promise<void> {
  const sheet = { ...printed, ...corrections };
  accepted = [sheet];
  expect(await hybrid("state fetch", formatSheet(sheet))).toMatchObject({ code: 0 });
}

/** The missing stack ends the command after its steps with the sheet, and before it asks a vendor. */
const restore = (words = "", input = "") =>
  hybrid(`restore --stack prod --into absent ${words}`.trim(), input);

describe("a sheet whose key the bucket refuses", () => {
  const refused = async (stderr: string): Promise<string> => {
    const programs = { rclone: () => ({ code: 1, stderr }) };
    return (await runHybrid("restore", { directory, input: formatSheet(printed), programs }))
      .stderr;
  };

  it.each([
    "error in ListJSON: InvalidAccessKeyId: The key does not exist.\n\tstatus code: 403, request id: 1",
    "operation error S3: ListObjectsV2, https response error StatusCode: 403, RequestID: 1, api error InvalidAccessKeyId: The key does not exist.",
  ])("needs only a new key after %j", async (error) => {
    const text = await refused(error);
    expect(text).toMatch(/refuses the key, got InvalidAccessKeyId.\n.*a new key .* is enough/);
    expect(text).not.toContain("403");
  });

  it.each(["RequestTimeTooSkewed: status code: 403", "status code: 503"])(
    "is not the diagnosis of %j",
    async (error) => {
      expect(await refused(error)).toContain(error);
    },
  );
});

it("restores into a Pulumi project of any name and module type, if the sheet has that name", async () => {
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: infra\nruntime: nodejs\n");
  writeFileSync(path.join(directory, "package.json"), '{ "type": "module" }');
  const programs = { rclone: () => ({ code: 1, stderr: "the bucket is asked" }) };
  const restore = async (project: string): Promise<string> => {
    const input = formatSheet({ ...printed, project });
    return (await runHybrid("restore -", { directory, input, programs })).stderr;
  };
  expect(await restore("infra")).toContain("the bucket is asked");
  expect(await restore("hybrid")).toContain('belongs to another project, "infra"');
});

describe("a project whose code imports a removed module", () => {
  const file = (): string => path.join(directory, "custom", "index.ts");
  const edit = 'import "hybrid";';

  beforeEach(() =>
    upload({ version: "0.4.0", isClone: true }, {}, cipher, undefined, 'import "hybrid/catalog";'),
  );

  it.each([
    "restore --into absent",
    "restore --into absent --replace",
    "state restore --stack prod",
    "state restore --stack prod --with-project",
  ])("stops '%s' before the state, and the same command goes on with the edit", async (line) => {
    if (line.startsWith("state")) await fetchWith({});
    const first = await hybrid(line, formatSheet(printed));
    expect(first.stderr).toContain('custom/index.ts: imports "hybrid/catalog", which is removed');
    expect([first.code, imported]).toEqual([1, ""]);
    writeFileSync(file(), edit);
    const second = await hybrid(line, formatSheet(printed));
    expect(imported === "" && second.output).toBe(false);
    await fetchWith({});
    expect(readFileSync(file(), "utf8")).toBe(edit);
  });

  it("keeps the other files of that edit, but only against a backup that needs it", async () => {
    const line = "state restore --stack prod --with-project";
    const custom = path.dirname(file());
    const texts = () =>
      readdirSync(custom).map((name) => readFileSync(path.join(custom, name), "utf8"));
    await fetchWith({});
    expect((await hybrid(line)).code).toBe(1);
    const own = { "copy.ts": "// copied", "index.ts": 'import "./copy";', "names.ts": "// edited" };
    for (const [name, text] of Object.entries(own)) writeFileSync(path.join(custom, name), text);
    expect((await hybrid(line)).code).toBe(0);
    expect(texts()).toEqual(Object.values(own));

    await upload({ version: "0.4.0", isClone: true }, {}, cipher, undefined, edit);
    await hybrid(line);
    expect(texts()).toEqual([edit, "// saved"]);
  });

  it("names the other packages of the backup in that stop", async () => {
    await upload(
      { version: runningVersion(), isClone: false },
      {},
      cipher,
      undefined,
      'import "hybrid/catalog";',
    );
    await fetchWith({});
    writeFileSync(path.join(directory, "package-lock.json"), "{}");
    const { stderr } = await hybrid("state restore --stack prod --with-project");
    expect(stderr).toMatch(/which is removed.*\n.*other packages. Fix: npm/);
  });

  it("overwrites a file that no restore has asked to edit", async () => {
    await fetchWith({});
    writeFileSync(file(), edit);
    await hybrid("state fetch --replace", formatSheet(printed));
    expect(readFileSync(file(), "utf8")).toContain("hybrid/catalog");
  });
});

describe("a sheet with another access than the stack file", () => {
  it("gives 'state restore' its new key", async () => {
    await fetchWith({ secretKey: "new-key" });
    const { code, stderr } = await hybrid("state restore --stack prod");
    expect(stderr).toContain("in backupSecretKey. Fix: 'hybrid restore --stack prod'");
    expect([code, imported !== "", edits]).toEqual([0, true, []]);
  });

  it("is written to the stack file by 'restore', only after a yes, and shows no key", async () => {
    const ca = await privateRoot();
    await fetchWith({
      endpoint: "https://127.0.0.1:1",
      bucket: "copy",
      prefix: "old",
      secretKey: "new-key",
      ca,
    });
    const declined = await restore("", "no\n");
    expect(declined.stderr).toContain("not confirmed");
    expect(declined.stdout).toMatch(/hybrid:backup.bucket: copy\n.*the secret backupSecretKey/s);
    expect([imported !== "", edits, declined.output.includes("new-key")]).toEqual([
      true,
      [],
      false,
    ]);
    expect((await restore("--yes")).stderr).toContain("Pulumi.absent.yaml does not exist");
    expect(edits.filter((edit) => edit.startsWith("set"))).toEqual([
      "set --path --plaintext hybrid:backup.endpoint https://127.0.0.1:1",
      "set --path --plaintext hybrid:backup.bucket copy",
      "set --path --plaintext hybrid:backup.prefix old",
      `set --path --plaintext -- hybrid:backup.ca ${ca.trim()}`,
      "set --secret hybrid:backupSecretKey new-key",
    ]);
  });

  it("is refused with a place that the stack file cannot name", async () => {
    await fetchWith({ prefix: "copies/prod" });
    const { code, stderr } = await restore("--yes");
    expect(stderr).toMatch(/^sheet: prefix: expected .*got "copies\/prod"/m);
    expect([code, edits]).toEqual([2, []]);
  });

  it("loses against a later edit of the stack file, although it still works", async () => {
    await fetchWith({});
    const file = path.join(directory, "Pulumi.prod.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace("bucket: backups", "bucket: moved"));
    accepted = [printed, { ...printed, bucket: "moved" }];
    const { stdout } = await restore("--yes");
    expect(stdout).toMatch(/searching for backups on .*\/moved\//);
    expect(edits).toEqual([]);
  });

  it("is not used when it no longer works", async () => {
    await fetchWith({ secretKey: "new-key" });
    accepted = [printed];
    expect((await restore("--yes")).output).toContain(
      "differs from the stack file, and is not used",
    );
    expect([imported !== "", edits]).toEqual([true, []]);
  });
});

it("a restore whose npm has failed keeps the owner's correction of .npmrc", async () => {
  const release = { version: runningVersion(), isClone: false };
  await upload(release, {}, cipher, "registry=https://lost.example.org\n");
  const npmrc = path.join(directory, ".npmrc");
  const seen: string[] = [];
  const npm: FakeProgram = (args) => {
    seen.push(`${args.join(" ")}: ${readFileSync(npmrc, "utf8")}`);
    return { code: 1 };
  };
  const attempt = () =>
    runHybrid("restore", { directory, input: formatSheet(printed), programs: { rclone, npm } });
  expect((await attempt()).stderr).toContain(".npmrc");
  writeFileSync(npmrc, "");
  await attempt();
  expect(seen).toEqual([
    "install --allow-git=root --no-audit --no-fund: registry=https://lost.example.org\n",
    "install --allow-git=root --no-audit --no-fund: ",
  ]);
});

describe("a backup of a later release", () => {
  const later = (isClone: boolean) => ({ version: "99.0.0", isClone });

  it.each([
    ["a clone", true, {}, "git fetch https://example.org/h.git abc && git checkout abc"],
    [
      "an unknown format",
      false,
      { format: "hybrid-state-9", more: 1 },
      `npm install --allow-git=root --prefix . '${source}'`,
    ],
  ])("names its installation for %s, and writes nothing", async (_, isClone, more, command) => {
    await upload(later(isClone), more);
    const { code, stderr } = await hybrid("restore", formatSheet(printed));
    expect(stderr).toContain("the backup needs hybrid 99.0.0 or later");
    expect(stderr.trim().split("\n").at(-1)).toBe(`  ${command}`);
    expect([code, readdirSync(directory)]).toEqual([1, ["package.json"]]);
  });

  it("names no source if it is forged", async () => {
    await upload(later(true), {}, new PassphraseCipher("another"));
    const { stderr } = await hybrid("restore", formatSheet(printed));
    expect([stderr.includes("is forged"), stderr.includes("example.org")]).toEqual([true, false]);
  });

  it("gives a package its project, but not its state to this release", async () => {
    await upload(later(false));
    await fetchWith({});
    expect((await hybrid("state restore --stack prod")).stderr).toContain("needs hybrid 99.0.0");
    expect(imported).toBe("");
  });

  it("stops a restore whose backend has a state", async () => {
    await fetchWith({});
    await hybrid("state restore --stack prod");
    await upload(later(true));
    const { code, stderr } = await restore("--yes");
    expect([code, stderr]).toEqual([1, expect.stringMatching(/^the backup needs hybrid 99/m)]);
  });
});
