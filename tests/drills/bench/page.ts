import type { Bench, Figure } from "../harness/bench";

/* The text of docs/development/benchmarks.md. */

type Described = Pick<Bench, "name" | "method">;

export interface Result extends Described {
  readonly figures: readonly Figure[];
}

/** What all figures of one run have in common. */
export interface Conditions {
  readonly commit: string;
  readonly day: string;
  readonly cores: number;
  readonly processor: string;
  readonly nodeVersion: string;
  readonly rounds: number;
}

const rowsOf = ({ name, figures }: Result): readonly string[] =>
  figures.map(({ what, value }) => `| \`${name}\` | ${what} | ${value} |`);

export const tableOf = (results: readonly Result[]): string =>
  ["| benchmark | measurement | figure |", "| --- | --- | ---: |", ...results.flatMap(rowsOf)].join(
    "\n",
  );

const methodsOf = (benches: readonly Described[]): string =>
  benches.map(({ name, method }) => `- **\`${name}\`:** ${method}`).join("\n");

function ratioMethod(rounds: number): string {
  if (rounds === 1) return "Each ratio is from one round.";
  return `Each ratio is the median of ${rounds} rounds, followed by the lowest and the highest round.`;
}

/** @param others the benchmarks that have no figure in the table */
export function pageOf(
  { commit, day, cores, processor, nodeVersion, rounds }: Conditions,
  results: readonly Result[],
  others: readonly Described[],
): string {
  return `# Benchmarks

<!-- \`make bench\` writes this page. Edit its text in tests/drills/bench/. -->

All figures are from one run at commit \`${commit}\` on ${day}, on ${cores} cores of ${processor}, with Node.js ${nodeVersion}.

${tableOf(results)}

## Method

A ratio compares two commands in the same run, so it depends little on the machine. Below 1, the command that is named first needs less.
The two commands take turns. ${ratioMethod(rounds)}
Processor time includes the processes that a command starts. A preview is an offline preview of a new stack, unless its benchmark names a cluster.

${methodsOf(results)}

## Measure again

\`\`\`sh
make bench                       # measures the table again, and writes this page
make bench NAME=preview ROUNDS=5 # prints the figures of one benchmark, and leaves this page as it is
\`\`\`

Commit your changes first, and keep the machine idle. Stop a running lab, because the benchmark \`readme\` starts a lab on the same addresses.

These benchmarks are not in the table. Run them with \`NAME\`:

${methodsOf(others)}
`;
}
