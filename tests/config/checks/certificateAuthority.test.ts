import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { privateRoots } from "../../../config/model/network/trustedRoots";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { privateRoot } from "../../support/privateRoot";
import { settingsInput } from "../../support/settings";

const project = mkdtempSync(path.join(tmpdir(), "authority-"));
const directory = "https://ca.example.org/acme/acme/directory";
let root: string;
let warnings: string[];

beforeAll(async () => {
  root = await privateRoot();
});
afterAll(() => {
  rmSync(project, { recursive: true, force: true });
});

function load(acme: object | undefined, more: object = {}): Settings {
  warnings = [];
  const config = settingsInput({ certificates: { acme: acme && { directory, ...acme } }, ...more });
  return parseSettings(stringify({ config }), "mine", (text) => void warnings.push(text), project);
}

function loadFile(content: string | Buffer): Settings {
  writeFileSync(path.join(project, "root.pem"), content);
  return load({ caFile: "root.pem" });
}

it.each<[string, (pem: string) => Settings]>([
  ["a file", loadFile],
  [
    "UTF-16 with CRLF",
    (pem) => loadFile(Buffer.from(`\uFEFF${pem.replaceAll("\n", "\r\n")}`, "utf16le")),
  ],
  ["a file with comments", (pem) => loadFile(`subject=CN = Home\n${pem}\n\n`)],
  ["a block", (ca) => load({ ca })],
  ["joined lines", (pem) => load({ ca: pem.replaceAll("\n", " ") })],
])("reads the same root from %s", (_, read) => {
  expect(privateRoots(read(root).certificates)).toBe(root);
  expect(warnings).toEqual([]);
});

it.each<[string, () => unknown, string]>([
  ["a missing file", () => load({ caFile: "none.pem" }), 'caFile: expected a file, got "none.pem"'],
  ["both keys", () => load({ caFile: "root.pem", ca: root }), "expected ca or caFile, got both"],
  [
    "a file name in ca",
    () => load({ ca: "root.pem" }),
    "ca: expected a certificate in PEM, got none",
  ],
  ["a cut certificate", () => loadFile(root.slice(0, 200)), 'got a corrupted one in "root.pem"'],
  ["plain HTTP", () => load({ directory: "http://ca.example.org/" }), "expected an https:// URL"],
  [
    "a password",
    () => load({ directory: "https://a:b@ca.example.org/" }),
    "without user, password",
  ],
])("rejects %s", (_, read, message) => {
  expect(read).toThrow(message);
});

it("rejects a private key without printing it", () => {
  const read = (): Settings =>
    load({ ca: `${root}-----BEGIN EC PRIVATE KEY-----\nconfidential\n` });
  expect(read).toThrow("expected only certificates, got a private key");
  expect(read).not.toThrow("confidential");
});

it("rejects a server certificate, and warns of an expired root", async () => {
  const ca = await privateRoot({ isAuthority: false });
  expect(() => load({ ca })).toThrow('the certificate of an authority, got that of "CN=Home"');
  load({ ca: await privateRoot({ notAfter: "2021-01-01" }) });
  expect(warnings).toEqual([expect.stringContaining("expired on 2021-01-01")]);
});

it("warns of an authority at home that cert-manager cannot reach from a VPS", () => {
  load({ directory: "https://10.2.0.9/directory" });
  expect(warnings).toEqual([expect.stringContaining("expected a server that the VPS reach")]);
});

it("accepts private names and foreign CAA records only with the owner's authority", () => {
  const apps = [
    {
      name: "wiki",
      image: "ghcr.io/me/wiki:1.0.0",
      site: "home" as const,
      port: 80,
      hostname: "wiki.home.arpa",
    },
  ];
  const records = [{ name: "@", type: "CAA", values: ['0 issue "ca.example.org"'] }];
  const dns = { zones: [{ name: "example.org", records }] };
  expect(() => load(undefined, { apps })).toThrow("Let's Encrypt issues no certificates");
  expect(() => load(undefined, { dns })).toThrow("expected a CAA value");
  expect(() => load({}, { apps, dns })).not.toThrow();
});
