import { globSync, mkdtempSync, rmSync } from "node:fs";
import path from "node:path";
import { run } from "../../../../base/processes";
import { program } from "../../../../base/root";
import { searchPath } from "../../grounds/daemons/prerequisites";
import type { Declaration } from "../../harness/declaration";
import { logs } from "../../harness/drill";
import { copyCheckout } from "../../harness/npmUser";
import { choicesIn, requireDeployable } from "./choices";
import { downloadIso, isoUrl } from "./iso";
import { isoName } from "./machine";
import { missingForOfficial, namespaces } from "./prerequisites";

const main = "tests/drills/life/official/main.ts";

export const official: Declaration = {
  name: "official",
  description:
    "Getting started on the official ISO, plugins, charts and images; needs KVM and the internet",
  tools: [],
  programs: [main],
  needsInternet: true,
  missing: missingForOfficial,
  run: async (context) => {
    const { signal } = context.stage;
    for (const old of globSync("official-*.log", { cwd: logs })) rmSync(path.join(logs, old));
    const choices = choicesIn(process.env);
    requireDeployable(choices);
    const url = isoUrl(choices.talosVersion);
    // /tmp can be in memory.
    const directory = mkdtempSync(
      path.join(process.env["TMPDIR"] ?? "/var/tmp", "hybrid-official-"),
    );
    try {
      await context.step(`download ${url}`, async () => {
        context.measure("SHA-256", await downloadIso(url, path.join(directory, isoName), signal));
      });
      await copyCheckout(path.join(directory, "clone"));
      const words = [...namespaces, process.execPath, ...program(main), directory];
      const env = { ...process.env, PATH: searchPath };
      await context.step("Getting started", async () => {
        const { code } = await run("rootlesskit", words, { env, stdio: "inherit", signal });
        context.check("exit code of the steps above", code, 0);
      });
    } finally {
      // Files that were unpacked in the namespaces can belong to the user's subordinate ids.
      await run("rootlesskit", ["rm", "-rf", directory]);
    }
  },
};
