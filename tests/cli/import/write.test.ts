import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  chmodSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse } from "yaml";
import { PassphraseCipher } from "../../../base/secrets/passphraseCipher";
import { type Entry, type Files, type Options, runImport, writeFiles } from "./imported";

// A million rounds take a second for each import.
jest.mock("node:crypto", () => {
  const crypto = jest.requireActual<typeof import("node:crypto")>("node:crypto");
  return {
    ...crypto,
    pbkdf2Sync: (text: string, salt: Buffer) => crypto.pbkdf2Sync(text, salt, 1, 32, "sha256"),
  };
});

const cipher = new PassphraseCipher("correct");
const head = `# Mine.\nencryptionsalt: ${cipher.encryptionSalt}\nconfig:\n`;
const compose = `services:
  web:
    image: me/web:1
    ports: ["8080:8080"]
    environment: { SECRET_KEY: "hunter2 $$(x)", MAPS_KEY: "\${UNSET}", DSN: "mysql://a:hunter%403@db/a" }
    secrets: [token]
  db: { image: "mariadb:11.8.8", environment: { MARIADB_PASSWORD: hunter@3 } }
secrets: { token: { file: token.txt } }`;
const old = '{ name: blog, image: "me/blog:1.10" }';

let scratch = "";
const stackFile = (): string => path.join(scratch, "project/Pulumi.mine.yaml");
const textOf = (): string => readFileSync(stackFile(), "utf8");
const configOf = () =>
  (parse(textOf()) as { config: Record<string, { secure: string }> & { "hybrid:apps": Entry[] } })
    .config;

function prepare(stack: string, files: Files = {}): void {
  const project = {
    "Pulumi.yaml": "name: hybrid\n",
    "package.json": "{}",
    "Pulumi.mine.yaml": stack,
    "keys/mine.passphrase": "correct\n",
  };
  writeFiles(path.join(scratch, "project"), project);
  writeFiles(path.join(scratch, "shop"), {
    "compose.yaml": compose,
    "token.txt": "hunter4\n",
    ...files,
  });
}

const write = (options: Options = {}, input = "") =>
  runImport(
    path.join(scratch, "shop"),
    { write: true, ...options },
    { directory: path.join(scratch, "project"), input },
  );

beforeEach(() => {
  scratch = mkdtempSync(path.join(tmpdir(), "import-"));
  jest.replaceProperty(process, "env", {});
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(scratch, { recursive: true });
});

it("stores the old secrets encrypted, beside those of the file", async () => {
  prepare(`${head}  hybrid:nodes: [{ site: vps }]\n  apps:shopSecretKey: { secure: mine }\n`);
  chmodSync(stackFile(), 0o600);
  const [report, progress] = await write();
  expect(report + progress + textOf()).not.toContain("hunter");
  expect(progress).toMatch(/^Read \S*compose\.yaml, \S*token\.txt\.$/);
  expect(report).toContain("hybrid secret set apps:shopMapsKey --stack mine");
  const {
    "hybrid:apps": apps,
    "hybrid:nodes": _,
    "apps:shopSecretKey": mine,
    ...stored
  } = configOf();
  expect(mine).toEqual({ secure: "mine" });
  expect(Object.entries(stored).map(([key, { secure }]) => [key, cipher.decrypt(secure)])).toEqual([
    ["apps:shopDbMariadbPassword", "hunter@3"],
    ["apps:shopSecretKey2", "hunter2 $(x)"],
    ["apps:shopDsnPassword", "hunter%403"],
    ["apps:composeToken", "hunter4\n"],
  ]);
  expect(apps[0]).toMatchObject({
    site: "vps",
    secrets: { SECRET_KEY: { config: "shopSecretKey2" } },
  });
  expect(statSync(stackFile()).mode & 0o777).toBe(0o600);
});

it.each([
  ["no section", "  hybrid:a: 1.10 # a\n", []],
  ["no final line end", "  hybrid:a: 1.10 # a", []],
  ["an empty section", "  hybrid:apps: # a\n  hybrid:a: 1.10 # b\n", []],
  ["an empty section at the end", "  hybrid:apps:", []],
  ["an empty list", "  hybrid:apps: [] # a\n", []],
  ["a block", `  hybrid:apps: # a\n    # b\n    - ${old} # c\n  # d\n  hybrid:a: 1\n`, ["blog"]],
  [
    "a block without indentation",
    `    hybrid:apps:\n    - name: blog # a\n      port: 80\n\n# b\n`,
    ["blog"],
  ],
  [
    "a text in block style",
    `  hybrid:apps:\n    - name: blog\n      files:\n        /a: |\n          # a\n`,
    ["blog"],
  ],
  ["a list in brackets", `  hybrid:apps: [${old}] # a\n`, ["blog"]],
  [
    "brackets in several lines",
    `  hybrid:apps:\n    [ # a\n      ${old}, # b\n      { use: ntfy,\n      site: home },\n    ]\n`,
    ["blog", undefined],
  ],
  ["CRLF", `  hybrid:apps:\r\n    - ${old} # a\r\n`, ["blog"]],
])("adds to a file with %s, and keeps its comments", async (_, section, names) => {
  const before = (section.includes("\r") ? head.replaceAll("\n", "\r\n") : head) + section;
  prepare(before);
  await write();
  expect(configOf()["hybrid:apps"].map(({ name }) => name)).toEqual([...names, "shop", "shop-db"]);
  expect(
    textOf()
      .match(/# (Mine\.|\w)$|1\.10/gm)
      ?.toSorted(),
  ).toEqual(before.match(/# (Mine\.|\w)$|1\.10/gm)?.toSorted());
  expect(/(?<!\r)\n/.test(textOf())).toBe(!section.includes("\r"));
});

it.each([
  [
    `  hybrid:apps: [{ name: shop-db }]\n`,
    "correct",
    "hybrid:apps already has shop-db; nothing was written",
  ],
  [
    `  hybrid:apps: &a\n    - ${old}\n  hybrid:b: *a\n`,
    "correct",
    "without a change of other values",
  ],
  [`  hybrid:a: 1\n`, "wrong", "passphrase: expected that of the stack mine"],
])("writes nothing if one part fails (%#)", async (section, passphrase, message) => {
  prepare(head + section, { "../project/keys/mine.passphrase": passphrase });
  await expect(write()).rejects.toThrow(message);
  expect(textOf()).toBe(head + section);
  expect(readdirSync(path.join(scratch, "project"))).toEqual([
    "Pulumi.mine.yaml",
    "Pulumi.yaml",
    "keys",
    "package.json",
  ]);
});

describe.each([
  ["env_file", 'services: { web: { image: "me/web:1", env_file: ../outside } }', "link"],
  [
    "a secret",
    'services: { web: { image: "me/web:1", secrets: [a] } }\nsecrets: { a: { file: link } }',
    "link",
  ],
  [".env", 'services: { web: { image: "me/web:1", environment: [A_KEY] } }', ".env"],
])("%s outside the folder", (_, text, link) => {
  const before = `${head}  hybrid:a: 1\n`;
  beforeEach(() => {
    prepare(before, { "compose.yaml": text, "../outside": "A_KEY=hunter5" });
    symlinkSync("../outside", path.join(scratch, "shop", link));
  });

  it("is not read without a yes", async () => {
    await expect(write()).rejects.toThrow(
      /^Read \S*outside, .* \[yes\/no] \n\S*outside: was not read, and nothing was written/,
    );
    expect(textOf()).toBe(before);
  });

  it.each([true, false])("is read after a yes (--yes: %s)", async (yes) => {
    expect((await write({ yes }, yes ? "" : "yes\n"))[0]).toContain("Stored encrypted: apps:");
  });
});

it.each<readonly [string, Files]>([
  ["Windows-1252 after a #", { ".env": Buffer.from('UNSET="a #Grüße"\n', "latin1") }],
  ["a NUL", { "compose.yaml": compose.replace("hunter2", "hunter\\0") }],
])("stores no secret with %s", async (_, files) => {
  prepare(`${head}  hybrid:a: 1\n`, files);
  await expect(write()).rejects.toThrow(/apps:shop\w+: expected a text in UTF-8/);
  expect(textOf()).toBe(`${head}  hybrid:a: 1\n`);
});
