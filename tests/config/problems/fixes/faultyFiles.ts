import { ConfigError } from "../../../../config/problems/configError";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { stackFileYaml } from "../../../../simulation/engine/dummyStack";
import { settingsInput } from "../../../support/settings";
import { rejections } from "../../rejections";

/** A problem as it is printed for the stack `mine`. */
export interface Printed {
  readonly path: string;
  readonly message: string;
  readonly fix: string;
}

export function printedProblems(text: string): readonly Printed[] {
  try {
    parseSettings(text, "mine");
    return [];
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return [...error.message.matchAll(/^ {2}((.*?): .*)\n {4}fix: (.*)$/gm)].map(
      ([, message = "", path = "", fix = ""]) => ({ path, message, fix }),
    );
  }
}

/** The text of a stack file like that of prod, with `overrides` laid over it. */
export function stackText(overrides: unknown = {}): string {
  // The copy shares no objects, for which the text would have aliases.
  const sections = JSON.parse(JSON.stringify(settingsInput(overrides))) as object;
  const entries = Object.entries(sections).map(([key, value]) => [`hybrid:${key}`, value] as const);
  return `# A comment.\n${stackFileYaml({ config: Object.fromEntries(entries) })}`;
}

const valid = stackText({
  apps: [{ name: "blog", image: "blog:1", site: "vps", env: { VERSION: "one" } }],
  helmValues: { cilium: { own: 1 } },
});

/** Faults that only a text can have: a part of the valid file, and what replaces it. */
const typingErrors: readonly (readonly [valid: string, typed: string])[] = [
  ["vmId: 2101", "vmId: 02101"],
  ["vmId: 2101", 'vmId: "02101"'],
  ["vmId: 2101", "vmid: 2101"],
  ["vmId: 2101", "vmId: 2101\n      vmId: 2102"],
  ["memoryMiB: 8192", "memory: 8192"],
  ["cores: 4", 'cores: "many"'],
  ["insecure: true", "insecure: maybe"],
  ["v=spf1 mx -all", "2026-01-03"],
  ["v=spf1 mx -all", "0123"],
  ["v=spf1 mx -all", `'"123"'`],
  ["v=spf1 mx -all", `'"-all, as in the stack file''s $HOME"'`],
  ["v=spf1 mx -all", "v=spf1\u00a0mx -all"],
  ["v=spf1 mx -all", "“v=spf1 mx -all”"],
  ["10 mail.example.net.", "10 192.0.2.1"],
  ["10 mail.example.net.", "10 192.0.2.01."],
  ["name: _dmarc", "name: 192.0.2.1"],
  ["v=DMARC1; p=reject", String.raw`v=DMARC1\; p=re" "ject`],
  ["hybrid:dns:", "hybrid.dns:"],
  ["  hybrid:dns:", "  hybrid:cluster.name: other\n  hybrid:dns:"],
  ["VERSION: one", "VERSION: 1.10"],
  ["env:", "secrets:"],
  ["own: 1", "resuorces: {}"],
  ["own: 1", "resources:\n        limits:\n          memory: 1GB"],
  ["own: 1", "own: 0644"],
  ["hybrid:nodes:", "hybrid:node:"],
  ["hybrid:nodes:", "hybird:nodes:"],
  ["hybrid:dns:", "Hybrid:DNS:"],
  ["  hybrid:dns:", "  dns: {}\n  hybrid:dns:"],
  ["config:", "hybrid:vault: {}\nconfig:"],
  ["config:", "Config:"],
];

/** Stack files with at least one problem each. */
export const faultyFiles = (): readonly { readonly fault: string; readonly text: string }[] => [
  ...rejections.map(([fault, overrides]) => ({ fault, text: stackText(overrides) })),
  ...typingErrors.map(([from, to]) => ({
    fault: JSON.stringify(to),
    text: valid.replace(from, () => to),
  })),
  { fault: "no disk space for Vault", text: stackText({ dns: { databaseGiB: 40 } }) },
  { fault: "too little memory on a VPS", text: stackText({ vault: { memoryMiB: 6_000 } }) },
];
