import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runSync } from "../../../../base/processes";
import { pluginFile } from "../../../../simulation/plugins/install";
import { choosePlugins } from "../../harness/pluginChoice";

let home: string;
beforeEach(() => {
  home = mkdtempSync(path.join(tmpdir(), "hybrid-plugins-"));
});
afterEach(() => {
  rmSync(home, { recursive: true });
});

function choose(PLUGINS: string): readonly string[] {
  const lines: string[] = [];
  const measure = (what: string, value: string): void => void lines.push(`${what}: ${value}`);
  choosePlugins({ measure }, home, { hcloud: "/bin/true", talos: "model" }, { PLUGINS });
  return lines;
}

it("prints the origin of each plugin", () => {
  expect(choose("")).toEqual([
    "plugin hcloud: built, /bin/true",
    "plugin kubernetes: modelled",
    "plugin proxmoxve: modelled",
    "plugin random: modelled",
    "plugin talos: modelled",
  ]);
});

it("starts the program at a given path in place of the default", () => {
  choose("talos=/bin/echo, hcloud=/bin/echo");
  for (const name of ["talos", "hcloud"] as const) {
    expect(runSync(pluginFile(home, name), ["engine"]).stdout).toBe("engine\n");
  }
});

it("keeps the model of a plugin without a local endpoint", () => {
  expect(choose("proxmoxve=/bin/echo").join("\n")).toContain("proxmoxve: modelled, because");
  expect(existsSync(pluginFile(home, "proxmoxve"))).toBe(false);
});

it.each([
  ["talos=/missing", "no executable file, got /missing"],
  ["talos=/bin", "no executable file, got /bin"],
  ["talos=plugin", "unknown entry, got 'talos=plugin'"],
  ["kubernetes=official", "unknown entry"],
])("refuses %s", (request, message) => {
  expect(() => choose(request)).toThrow(message);
});
