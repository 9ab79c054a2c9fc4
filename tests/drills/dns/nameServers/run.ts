import { runInside } from "../../grounds/daemons/inside";
import { type Needs, missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { runDrills, keepLogs } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import { dnsDirectory, type DnsStage, openDnsStage } from "../../grounds/daemons/dns/stage";

/**
 * Runs the scenarios of a main file. Options: `--only <part of a name>`, `--report <file>`,
 * `--logs <directory>`. Exit code 0: all pass; 1: one fails; 3: a prerequisite is missing.
 */
export function runDnsDrills(file: string, drills: readonly Drill<DnsStage>[], needs: Needs): void {
  runInside(
    file,
    () => missingPrerequisites(needs),
    async () => {
      try {
        return await runDrills(await openDnsStage(), drills);
      } finally {
        keepLogs(dnsDirectory);
      }
    },
  );
}
