import { writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { root } from "../../../../base/root";
import { exclusively } from "../../../../lab/supervisor/supervisorSocket";
import { cannotRun } from "../drill";
import { entry, UsageError } from "../entry";
import { drillsNamed, unnamedDrills } from "../registry";
import { currentCommit, hasPassedAt, type Outcome, readRecord, record, recordFile } from "./record";
import { runChain } from "./runChain";
import { chainsOf, runChains } from "./schedule";

/* `make drills`: docs/development/drills.md. `--totals <file>` gets the counts of the last line as JSON. */

/** The committed record has only results with the default plugins, and with the Talos of the registries. */
const hasOtherPrograms = ["PLUGINS", "TALOS_PROGRAMS"].some((name) => Boolean(process.env[name]));

const text = { type: "string", default: "" } as const;
const options = {
  name: text,
  minutes: text,
  jobs: text,
  tier: text,
  totals: text,
  record: {
    type: "string",
    default: hasOtherPrograms ? path.join(root, ".tools", "plugins.tsv") : recordFile,
  },
  "without-long": { type: "boolean" },
} as const;

function countOf(variable: string, value: string): number | undefined {
  if (value === "") return undefined;
  if (/^[1-9]\d{0,3}$/.test(value)) return Number(value);
  throw new UsageError(`${variable}: expected 1 to 9999, got '${value}'. Fix: ${variable}=2`);
}

entry(async (interruption) => {
  const { values } = parseArgs({ options });
  const minutes = countOf("MINUTES", values.minutes);
  // Each drill has a whole cluster. With more of them than cores, their requests time out.
  const jobs = countOf("JOBS", values.jobs) ?? Math.min(4, availableParallelism());
  const named = new Set(
    values.name
      .split(/[\s,]+/)
      .filter(Boolean)
      .flatMap(drillsNamed),
  );
  const isWithoutLong = values["without-long"] === true;
  const tier = values.tier.trim().toLowerCase() || (isWithoutLong ? "all" : "1");
  const unnamed = unnamedDrills(tier).filter(({ isLong }) => !(isWithoutLong && isLong));
  const selected = named.size > 0 ? [...named] : unnamed;
  const limit = new AbortController();
  if (minutes !== undefined)
    setTimeout(() => {
      limit.abort();
    }, minutes * 60_000);
  const signal = AbortSignal.any([interruption, limit.signal]);

  const [rows, head] = [readRecord(values.record), currentCommit()];
  const due = selected.filter(
    (one) => hasOtherPrograms || named.has(one) || !hasPassedAt(head, rows.get(one.name)),
  );
  console.log(`${due.length} of ${selected.length} drills are due at ${head}`);
  const seen = new Map<string, Outcome>();
  await exclusively(values.record, "make drills", () =>
    runChains(chainsOf(due, rows), { jobs, signal }, (chain) => {
      const started = currentCommit();
      return runChain(chain, signal, (result) => {
        const { drill, outcome, checks, processorSeconds } = result;
        const commit = currentCommit() === started ? started : started.replace(/\+?$/, "+");
        const ended = `${new Date().toISOString().slice(0, 16)}Z`;
        record(values.record, { ...result, commit, ended });
        seen.set(drill, outcome);
        console.log(
          `${drill}: ${outcome}, ${checks} checks, ${processorSeconds} processor seconds (${seen.size} of ${due.length})`,
        );
      });
    }),
  );

  const count = (outcome: Outcome): number =>
    [...seen.values()].filter((one) => one === outcome).length;
  const [passed, failed] = [selected.length - due.length + count("passed"), count("failed")];
  const skipped = selected.length - passed - failed;
  if (values.totals) writeFileSync(values.totals, JSON.stringify({ passed, failed, skipped }));
  if (seen.size < due.length) console.log(`stopped, ${due.length - seen.size} still due`);
  console.log(`${passed} passed, ${failed} failed, ${skipped} not run`);
  if (failed > 0) return 1;
  return skipped > 0 ? cannotRun : 0;
});
