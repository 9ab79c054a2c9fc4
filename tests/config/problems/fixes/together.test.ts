import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseDocument, type YAMLSeq } from "yaml";
import { compareTexts } from "../../../../platform/apps/images/tags";
import { ConfigError } from "../../../../config/problems/configError";
import { planZones } from "../../../../config/model/dns/plan";
import type { Settings } from "../../../../config/sections/settings";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import fc from "../../../support/properties";
import { keysOf } from "./editor";
import { stackText } from "./faultyFiles";

/* An owner makes several mistakes, and applies all printed fixes at once. The result is what the owner meant. */

const directory = mkdtempSync(path.join(tmpdir(), "fixes-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** Each run validates a whole stack file several times. */
const numRuns = (fc.readConfigureGlobal().numRuns ?? 0) / 20;

function editStack(text: string, sentences: readonly string[]): string {
  const file = parseDocument(text);
  for (const sentence of sentences) {
    const [, added, list = ""] = /^\S+ add (".*") to (\S+)$/.exec(sentence) ?? [];
    if (added !== undefined) {
      file.addIn(keysOf(list), JSON.parse(added));
      continue;
    }
    const [, subject = "", verb, moved, at = "", value = ""] =
      /^(\S+?)(?:\.name)? (set|remove|move its (\w+) to) ([^\s,]+)(?: to (.*))?/.exec(sentence) ??
      [];
    if (verb === undefined) throw new Error(`no edit for "${sentence}"`);
    if (verb === "set") file.setIn(keysOf(at), JSON.parse(value));
    else if (moved === undefined) expect(file.deleteIn(keysOf(at))).toBe(true);
    else {
      for (const item of (file.getIn([...keysOf(subject), moved]) as YAMLSeq).items)
        file.addIn(keysOf(at), item);
      file.deleteIn(keysOf(subject));
    }
  }
  return file.toString();
}

function editZone(lines: string[], line: number, sentence: string): void {
  const value = /write the value (.*)/.exec(sentence)?.[1];
  if (value !== undefined) {
    lines[line - 1] = `${lines[line - 1]?.split(" ", 2).join(" ")} ${value}`;
    return;
  }
  expect(sentence).toContain("remove the record");
  for (const number of sentence.match(/\d+/g)?.map(Number) ?? [line]) {
    for (
      let next = number;
      sentence.includes("copy its name") && lines[next]?.match(/^( |$)/);
      next++
    )
      lines[next] &&= `${lines[number - 1]?.split(" ")[0]}${lines[next]}`;
    lines[number - 1] = "";
  }
}

/** A fix can uncover a further problem, so the owner gets several rounds. */
function afterFixes(text: string, zone: string[], rounds = 4): Settings {
  writeFileSync(path.join(directory, "a.zone"), [...zone, "$TTL 300"].join("\n"));
  try {
    return parseSettings(text, "mine", undefined, directory);
  } catch (error) {
    if (!(error instanceof ConfigError) || rounds === 0) throw error;
    const fixes = [
      ...error.message.matchAll(/^ {2}(.*?): .*\n {4}fix: (?:in line (\d+) of (\S+), )?(.*)/gm),
    ];
    if (error.message.includes("from the end of the file"))
      fixes.sort(
        (one, other) =>
          Number(other[2] ?? 0) - Number(one[2] ?? 0) || compareTexts(other[1] ?? "", one[1] ?? ""),
      );
    const sentences = fixes.flatMap(([, subject, line, file, fix = ""]) => {
      if (file !== "a.zone")
        return `${subject} ${fix.replace(/^pulumi config set .*--path '?([^\s']+)'? '?([^']+)'?/, 'set $1 to "$2"')}`;
      editZone(zone, Number(line), fix);
      return [];
    });
    return afterFixes(editStack(text, sentences), zone, rounds - 1);
  }
}

const ofStack = (overrides: object): string => `${stackText(overrides)}encryptionsalt: v1:x\n`;

/** Records with mistakes. `-` marks one that has to go, and `>` the value that was meant. */
const mistakes: readonly (readonly string[])[] = [
  [
    "docs CNAME pages.example.net.",
    "-docs CNAME pages.example.net.",
    "-DOCS CNAME Pages.example.net.",
  ],
  ["two CNAME a.example.net.", "-two CNAME b.example.net.", "-two CNAME c.example.net."],
  [
    "sub NS a.example.net.",
    "sub NS ns.sub.example.org.",
    "ns.sub A 192.0.2.1",
    "-x.sub A 192.0.2.2",
  ],
  ["-ns1 NS a.example.net.", "x.ns1 A 192.0.2.3"],
  ["-www NS a.example.net.", "x.www A 192.0.2.4"],
  ["-mail CNAME a.example.net.", "mail A 192.0.2.5", "m MX 10 mail.example.org."],
  ["mx CNAME mx.example.net>mx.example.net.", "n MX 10 mx>10 mx.example.net."],
  ["-ns2 CNAME a.example.net.", "-ns2 A 192.0.2.6", "ns2 MX 10 a.example.net."],
  ["a A 192.0.2.7", "-a A 192.0.2.7", "a A 192.0.2.8"],
];

const entriesOf = (lines: readonly string[], areJoined: boolean): readonly object[] => {
  const entries = new Map<unknown, { readonly values: readonly string[] }>();
  for (const [index, line] of lines.entries()) {
    const [name, type, ...value] = line.split(" ");
    const key = areJoined ? `${name} ${type}` : index;
    const entry = { name, type, values: [...(entries.get(key)?.values ?? []), value.join(" ")] };
    entries.set(key, entry);
  }
  return [...entries.values()];
};

const withoutRepeatedNames = (lines: readonly string[]): string[] =>
  lines.map((line, index) =>
    line.replace(/^\S+/, (name) => (lines[index - 1]?.startsWith(`${name} `) ? "" : name)),
  );

it.each<[string, (lines: string[]) => readonly [zones: object[], file: string[]]]>([
  ["a zone file", (lines) => [[{ file: "a.zone" }], lines]],
  [
    "a zone file with inherited names",
    (lines) => [[{ file: "a.zone" }], withoutRepeatedNames(lines)],
  ],
  ["an entry for each value", (lines) => [[{ records: entriesOf(lines, false) }], []]],
  ["a repeated zone", (lines) => [[{ records: [] }, { records: entriesOf(lines, true) }], []]],
])("all fixes of %s leave the records that were meant", async (_, written) => {
  const property = fc.property(fc.shuffledSubarray([...mistakes], { minLength: 1 }), (groups) => {
    const [own, file] = written(groups.flat().map((line) => line.replaceAll(/^-|>.*/g, "")));
    const zones = own.map((zone) => ({ name: "example.org", ...zone }));
    const served = planZones(afterFixes(ofStack({ dns: { zones } }), file).dns)
      .flatMap(({ recordSets }) => recordSets)
      .flatMap(({ name, type, values }) =>
        values.map((value) => `${name.replace(".example.org.", "")} ${type} ${value}`),
      );
    const meant = groups.flat().filter((line) => !line.startsWith("-"));
    expect(served.toSorted()).toEqual(
      meant.map((line) => line.replace(/^(\S+ \S+ ).*>/, "$1")).toSorted(),
    );
  });
  await fc.assert(property, { numRuns, examples: [[[...mistakes]]] });
});

it("all fixes of the lists in a stack file leave each valid entry once", async () => {
  const servers = [0, 1].map((n) => ({
    host: `ns${n + 1}.example.org`,
    node: `talos-vps-cp-${n}`,
  }));
  const valid = {
    hostnames: ["ai.example.org", "www.example.org"],
    mirrors: ["https://a.example.net", "https://b.example.net"],
    adminCidrs: ["203.0.113.7/32", "203.0.113.8/32"],
  };
  const twice = <Entry>(...entries: Entry[]) =>
    fc.shuffledSubarray([...entries, ...entries], { minLength: 2 * entries.length - 1 });
  const lists = fc.record({
    // A fix appends the missing host name of the models.
    hostnames: fc.oneof(
      twice(...valid.hostnames, "*.example.net"),
      twice("www.example.org", "*.example.net"),
    ),
    mirrors: twice(...valid.mirrors, "https://ghcr.io"),
    adminCidrs: twice(...valid.adminCidrs),
    nameServers: twice(...servers),
  });
  const property = fc.property(lists, ({ hostnames, mirrors, adminCidrs, nameServers }) => {
    const text = ofStack({
      gateway: { hostnames },
      registryMirrors: { "ghcr.io": mirrors },
      network: { adminCidrs },
      dns: { nameServers },
    });
    const { gateway, registryMirrors, network, dns } = afterFixes(text, [], 1);
    expect(new Set(dns.nameServers)).toEqual(new Set(servers));
    expect({
      hostnames: gateway.hostnames.toSorted(),
      mirrors: registryMirrors["ghcr.io"]?.toSorted(),
      adminCidrs: network.adminCidrs.toSorted(),
    }).toEqual(valid);
  });
  const hostnames = ["www.example.org", "www.example.org"];
  await fc.assert(property, {
    numRuns,
    examples: [[{ ...valid, hostnames, nameServers: servers }]],
  });
});

it("accepts equal records of a zone file without a fix", () => {
  const line = "docs CNAME pages.example.net.";
  const text = ofStack({ dns: { zones: [{ name: "example.org", file: "a.zone" }] } });
  expect(afterFixes(text, [line, line.toUpperCase()], 0).dns.zones[0]?.records).toMatchObject([
    { values: ["pages.example.net."] },
  ]);
});

describe("a fix that names a later entry of a list", () => {
  const wiki = { name: "wiki", image: "ghcr.io/me/wiki:1.0.0", port: 70_000, site: "vps" };
  const parse = (first: object) => () => parseSettings(ofStack({ apps: [first, wiki] }), "mine");

  it("is an edit if another fix removes an earlier entry", () => {
    expect(parse({ use: "openbao" })).toThrow("Edit from the end of the file");
    expect(parse({ use: "openbao" })).not.toThrow("pulumi config set");
  });

  it("is an edit if another fix removes a second registry", () => {
    const registries = ["images", "more"].map((name) => ({ use: "registry", name }));
    const sections = ofStack({ apps: [...registries, wiki] });
    expect(() => parseSettings(sections, "mine")).toThrow("remove the entry at hybrid:apps[1]");
    expect(() => parseSettings(sections, "mine")).not.toThrow("pulumi config set");
  });

  it("is an edit if another fix removes a whole patch", () => {
    const all = [
      { apiVersion: "v1alpha1", kind: "Layer2VIPConfig", name: "192.168.1.9", link: "eth0" },
      { machine: { network: { hostname: "mine" } } },
      { cluster: { externalCloudProvider: { enabled: true } } },
    ];
    const sections = ofStack({ talosPatches: { all } });
    expect(() => parseSettings(sections, "mine")).toThrow("remove hybrid:talosPatches.all[0],");
    expect(() => parseSettings(sections, "mine")).not.toThrow("pulumi config rm");
  });

  it("is a command if all entries stay", () => {
    expect(parse({ use: "nothing-like-it" })).toThrow("pulumi config set");
  });
});
