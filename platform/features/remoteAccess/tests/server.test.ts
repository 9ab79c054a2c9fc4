import * as pulumi from "@pulumi/pulumi";
import { type Json, textAt } from "../../../../base/json";
import { validate } from "../../../settings/validate";
import { packViolations } from "../../../../tests/features/packViolations";
import { recordStack } from "../../../../tests/support/featureExamples";
import { unwrapSecret } from "../../../../tests/support/record";
import { features } from "../..";
import { publicKeyOf } from "../keys";
import { serverFiles } from "../serverFiles";
import { device, laptop, login, ownOf, phone, sectionsWith, settingsWith } from "./stack";

const image = "example.org/app:1";
const apps = [
  { name: "media", image, port: 80, hostname: "media.home.example.org", access: "home" },
  { name: "mqtt", image, access: "home", ports: [{ port: 1883, publish: true }, { port: 9001 }] },
];
const devices = [laptop, phone];

function filesOf(own: object, more: object = {}): Record<string, string> {
  const settings = settingsWith(own, { apps, ...more });
  return serverFiles(ownOf(settings), settings, { addresses: ["192.0.2.1"], ports: [] });
}

const allowed = (files: Record<string, string>, address: string): readonly string[] =>
  [...(files["devices.nft"] ?? "").matchAll(/saddr \{ (.*?) \} ip daddr (.*) accept/g)].flatMap(
    ([, sources = "", target = ""]) => (sources.split(", ").includes(address) ? target : []),
  );

describe("the filter", () => {
  const ofUsers = ["udp dport 53", "tcp dport 53", "tcp dport 443", "tcp dport 1883"].map(
    (one) => `{ 10.213.0.1 } ${one}`,
  );
  const ofAdmins = [
    ...ofUsers,
    ...[6443, 50000].map((port) => `{ 192.0.2.1, 192.168.1.10, 192.168.1.11 } tcp dport ${port}`),
  ];

  it("opens the APIs only to administrators, and Proxmox only with its setting", () => {
    expect(allowed(filesOf({ devices }), laptop.address)).toEqual(ofAdmins);
    const files = filesOf({ devices, proxmox: ["192.168.1.2"] });
    expect(allowed(files, laptop.address)).toEqual([...ofAdmins, "{ 192.168.1.2 } tcp dport 8006"]);
    expect(allowed(files, phone.address)).toEqual(ofUsers);
  });

  it("follows the groups of a person", () => {
    const people = login.people.map((one) => ({
      ...one,
      groups: [one.groups ? "users" : "admins"],
    }));
    const files = filesOf({ devices }, { login: { ...login, people } });
    expect(devices.map(({ address }) => allowed(files, address))).toEqual([ofUsers, ofAdmins]);
  });

  it("does not depend on the order of the devices", () => {
    expect(filesOf({ devices: [phone, laptop] })).toEqual(filesOf({ devices }));
  });
});

it("derives the public key of RFC 7748", () => {
  const base64 = (hex: string): string => Buffer.from(hex, "hex").toString("base64");
  expect(
    publicKeyOf(base64("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a")),
  ).toBe(base64("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a"));
});

it("passes the pack with every key, opens its port, and shows only the public key", async () => {
  const sections = sectionsWith({ devices, port: 4500, proxmox: ["192.168.1.2"] }, { apps });
  const { requests } = await recordStack(sections, features);
  expect(await packViolations(sections, requests)).toEqual([]);
  const firewall = requests.find(({ type }) => type.endsWith(":Firewall"));
  expect(firewall?.properties["rules"]).toContainEqual(
    expect.objectContaining({ protocol: "udp", port: "4500" }),
  );
  const secret = requests.find(({ name }) => name.endsWith("remoteAccess-key"));
  const key = textAt(
    JSON.parse(JSON.stringify(secret?.properties), unwrapSecret) as Json,
    "stringData",
    "private",
  );
  const outputs = requests.find(
    ({ type, kind }) => type === "pulumi:pulumi:Stack" && kind === "outputs",
  );
  expect(outputs?.properties["remoteAccess"]).toEqual({ publicKey: publicKeyOf(key) });
  expect(
    JSON.stringify(requests, (_, value: unknown) =>
      pulumi.runtime.isRpcSecret(value) ? "" : value,
    ),
  ).not.toContain(key);
});

it.each<[string, string, ...Parameters<typeof sectionsWith>]>([
  ["a device without an owner", "devices[0].role", { devices: [device("a", 2, {})] }],
  ["a role beside a person", "devices[0].role", { devices: [{ ...phone, role: "admin" }] }],
  ["a person who has left", "devices[0].person", { devices: [{ ...phone, person: "eve" }] }],
  ["a person without a login", "devices[0].person", { devices: [phone] }, { login: undefined }],
  [
    "a shared address",
    "devices[1].address",
    { devices: [laptop, { ...phone, address: laptop.address }] },
  ],
  [
    "a shared key",
    "devices[1].publicKey",
    { devices: [laptop, { ...phone, publicKey: laptop.publicKey }] },
  ],
  ["a truncated key", "devices[0].publicKey", { devices: [{ ...phone, publicKey: "abc=" }] }],
  [
    "the address of the server",
    "devices[0].address",
    { devices: [{ ...phone, address: "10.213.0.1" }] },
  ],
  ["the LAN as its network", "cidr", { cidr: "192.168.1.0/24", devices }],
  ["a public network", "cidr", { cidr: "198.51.100.0/24" }],
  ["the port of KubeSpan", "port", { port: 51820 }],
  ["the port of the name servers", "port", { port: 53 }],
  [
    "an application on its port",
    "apps[0].ports",
    {},
    {
      apps: [
        {
          name: "a",
          image,
          site: "vps",
          ports: [{ port: 51821, protocol: "udp", publish: true }],
        },
      ],
    },
  ],
  ["no endpoint at home", "endpoint", {}, {}, "one-vm"],
  ["Proxmox without a home", "proxmox", { proxmox: ["192.168.1.2"] }, {}, "vps"],
])("rejects %s", (_, key, ...args) => {
  const { problems } = validate(sectionsWith(...args), features);
  expect(problems.map(({ path }) => path.replace("remoteAccess.", ""))).toEqual([key]);
});
