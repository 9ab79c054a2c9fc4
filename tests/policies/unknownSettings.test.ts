import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { findingNames } from "../../config/problems/findingNames";
import { openPortsAreAllowlisted } from "../../policies/rules/network/openPortsAreAllowlisted";
import { serversAreAsAgreed } from "../../policies/rules/nodes/serversAreAsAgreed";
import { rulesConfiguration } from "../../policies/engine/stackConfiguration";
import {
  noteUnknownRules,
  noteUnknownSettings,
  takeUnknownNames,
} from "../../policies/engine/unknownSettings";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-policy-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const text = `config:
  hybrid:policy:
    rules:
      servers-are-as-agred:
        backup: true
    exemptions:
      - { rule: servers-are-as-agred, resource: a, reason: replaced in March, expires: 2999-03-01 }
`;

function fixesIn(file: string, stack = "mine"): readonly string[] {
  writeFileSync(path.join(directory, "Pulumi.mine.yaml"), file);
  const policy = JSON.stringify(parseStackFile(file).sections["policy"]);
  const settings = rulesConfiguration({ "hybrid:policy": policy });
  noteUnknownRules(settings, [openPortsAreAllowlisted, serversAreAsAgreed], stack);
  return takeUnknownNames(directory).map(({ fix }) => fix);
}

it("names each line of a misspelt policy, and of a misspelt setting below it", () => {
  expect(fixesIn(text)).toEqual([
    "in line 4 of Pulumi.mine.yaml, write 'servers-are-as-agreed'; in line 7 of Pulumi.mine.yaml, write 'servers-are-as-agreed'",
    "in line 5 of Pulumi.mine.yaml, write 'backups'",
  ]);
  expect(fixesIn(text.replaceAll("agred", "agreed").replace("backup", "backups"))).toEqual([]);
});

it("names what takes the place of a removed policy", () => {
  const file = "config:\n  hybrid:policy:\n    rules:\n      volumes-are-counted: mandatory\n";
  expect(fixesIn(file)).toEqual([
    expect.stringMatching(/^in line 4 of Pulumi.mine.yaml, remove it: hybrid:hetznerVolumes /),
  ]);
});

it("leaves the exemption of a check to the program, and suggests its name", () => {
  const [name] = findingNames;
  const exempting = (rule: string): string => `config:
  hybrid:policy:
    exemptions: [{ rule: ${rule}, resource: a, reason: replaced in March, expires: 2999-03-01 }]
`;
  expect(fixesIn(exempting(name))).toEqual([]);
  expect(fixesIn(exempting(`${name}x`))).toEqual([
    `in line 3 of Pulumi.mine.yaml, write '${name}'`,
  ]);
});

it("does not suggest a key that the map already has", () => {
  noteUnknownSettings("servers-are-as-agreed", { backup: true }, ["backups"]);
  const file = text.replaceAll("agred", "agreed").replace("true", "true\n        backups: false");
  expect(fixesIn(file)).toEqual([
    "in line 5 of Pulumi.mine.yaml, move what you need to backups, then remove this key",
  ]);
});

it("names no line without a stack file", () => {
  expect(fixesIn(text, "other")).toEqual(["write 'servers-are-as-agreed'", "write 'backups'"]);
});
