import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import { shellWord } from "../../../../base/shell";
import { gatekeeper } from "../../../../platform/features/admission/chart";
import type { Owner } from "../../harness/owner";
import { programOf } from "../daemons/prerequisites";

/** The tool `gatekeeper` copies the chart from Gatekeeper's module to here. */
export const chartDirectory: string = path.join(root, ".tools", "charts", "gatekeeper");

/**
 * An update of Gatekeeper downloads its chart for the CRDs. This gives the owner a `helm` that takes the chart from
 * Gatekeeper's module instead. The drill needs the tool `gatekeeper`.
 */
export function useChartOfModule(owner: Owner): void {
  const helm = path.join(owner.project, ".tools", "bin", "helm");
  const script = [
    "#!/bin/sh",
    `[ "$1 $2" = "pull ${gatekeeper.chart}" ] || exec ${shellWord(programOf("helm"))} "$@"`,
    "for directory; do :; done",
    `cp -R ${shellWord(chartDirectory)} "$directory"`,
  ].join("\n");
  mkdirSync(path.dirname(helm), { recursive: true });
  // It may be a link to the real program, which must not be overwritten.
  rmSync(helm, { force: true });
  writeFileSync(helm, script, { mode: 0o700 });
}
