import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { JsonObject } from "../../../../base/json";
import { parseSettings } from "../../../stackFile/stackSettings";
import { exampleText } from "../../../../tests/support/examples";
import { closeFakes, fakeProject } from "../../../../tests/support/fakeCluster";
import { stateText } from "../../../../tests/support/fakePulumi";
import { runHybrid } from "../../../../tests/support/runHybrid";
import { features } from "../..";
import { publicKeyOf } from "../keys";
import { laptop, login, ownOf } from "./stack";

const deployed = {
  remoteAccess: { publicKey: laptop.publicKey },
  nodes: [
    { site: "home", address: "192.168.1.10" },
    { site: "vps", address: "192.0.2.1" },
  ],
};

let directory: string;
const stackFile = "Pulumi.main.yaml";
const read = (file: string): string => readFileSync(path.join(directory, file), "utf8");
const settingsNow = () => parseSettings(read(stackFile), "main", undefined, directory, features);

function write(section: string, lineEnd = "\n", shape = "hybrid"): void {
  const text = `${exampleText(shape)}  hybrid:remoteAccess:${section}\n  # People\n  hybrid:login: ${JSON.stringify(login)}\n`;
  writeFileSync(path.join(directory, stackFile), text.replaceAll("\n", lineEnd));
}

/** @returns the standard output @throws Error with the message of a refusal */
async function add(
  words: string,
  outputs: JsonObject = deployed,
  isTerminal = false,
): Promise<string> {
  const state = stateText([{ urn: "urn", type: "pulumi:pulumi:Stack", outputs }]);
  const { code, stdout, stderr } = await runHybrid(`device add ${words}`, {
    directory,
    programs: { pulumi: () => ({ stdout: state }) },
    ...(isTerminal && { answers: [] }),
  });
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

beforeEach(() => {
  directory = fakeProject({});
  write(" {}");
});
afterEach(closeFakes);

it("keeps the private key only in files that others cannot read", async () => {
  const report = await add("phone --person Bob@example.org");
  const folder = "keys/devices/main/phone";
  const text = read(`${folder}/hybrid.conf`);
  const [, key = ""] = /PrivateKey = (.*)/.exec(text) ?? [];
  expect(ownOf(settingsNow()).devices).toEqual([
    { name: "phone", person: "bob", address: "10.213.0.2", publicKey: publicKeyOf(key) },
  ]);
  expect(text).toContain("Endpoint = 192.0.2.1:51821\nAllowedIPs = 10.213.0.1/32\n");
  expect(read(stackFile) + report).not.toContain(key);
  expect(report).not.toContain("█");
  const modes = readdirSync(path.join(directory, folder)).map((name) => [
    name,
    statSync(path.join(directory, folder, name)).mode & 0o777,
  ]);
  expect(modes).toEqual([
    ["hybrid.conf", 0o600],
    ["qr-code.svg", 0o600],
  ]);
});

it("routes the nodes for an administrator, and shows the QR code on a terminal", async () => {
  expect(await add("laptop --person alice", deployed, true)).toMatch(
    /█.*role admin.*hybrid-linux/s,
  );
  expect(read("keys/devices/main/laptop/hybrid.conf")).toContain(
    "10.213.0.1/32, 192.168.1.10/32, 192.0.2.1/32\n",
  );
});

it("names the forward of the router without a VPS", async () => {
  write(" { endpoint: home.example.org }", "\n", "one-vm");
  expect(await add("a --role user")).toContain("forward UDP port 51821 to 192.168.1.10");
});

it.each([
  ["home.example.org", "one-vm", /resolves no names.*off and on.*NAT loopback/s],
  ["203.0.113.7", "one-vm", /resolves no names.*change Endpoint.*NAT loopback/s],
  ["vpn.example.org", "hybrid", /phone\nNext:/],
])("names the limits of a router only if %s is one", async (endpoint, shape, expected) => {
  write(` { endpoint: ${endpoint} }`, "\n", shape);
  expect(await add("a --role user")).toMatch(expected);
});

it.each([
  " {} # note",
  " { port: 4500 } # note",
  " { devices: [], port: 4500, } # note",
  "\n    port: 4500 # note",
  "\n    proxmox:\n    - 192.168.1.2 # note",
  "\n    devices: [] # note\n    port: 4500",
  "\n    devices: # note\n    port: 4500",
])("adds devices to the section %j, and keeps comments and line ends", async (section) => {
  write(section, "\r\n");
  await add("no --role user");
  await add("b --role admin");
  expect(ownOf(settingsNow()).devices).toMatchObject([
    { name: "no", address: "10.213.0.2" },
    { name: "b", address: "10.213.0.3" },
  ]);
  expect(read(stackFile)).toMatch(/# note.*# People\r\n {2}hybrid:login/s);
  expect(read(stackFile)).not.toMatch(/[^\r]\n/);
});

it.each<[string, string, JsonObject]>([
  ["a", "either --person or --role", deployed],
  ["a --person bob --role admin", "either --person or --role", deployed],
  ["a --person eve", "(alice, bob)", deployed],
  ["../a --role user", "lower-case letters", deployed],
  ["laptop --role user", "expected a new device", deployed],
  ["a --role user", "Fix: hybrid up --stack main", {}],
])("refuses '%s' with '%s', and writes nothing", async (words, message, outputs) => {
  write(` ${JSON.stringify({ devices: [laptop] })}`);
  const before = read(stackFile);
  await expect(add(words, outputs)).rejects.toThrow(message);
  expect([readdirSync(directory), read(stackFile)]).toEqual([
    [stackFile, "Pulumi.yaml", "package.json"],
    before,
  ]);
});
