/* Reads what `pulumi up`, `preview`, `refresh` and `destroy` print without a terminal. */

/** Such as ` +  hcloud:index:Server vps-0 creating (0s)`. A preview prints `create`. */
const stepLine =
  /^ [-+~=<> ]{2} (?<type>[\w-]+:\S+) (?<name>.+?) \**(?:creat|updat|delet|replac|import|refresh|read)(?<ending>ing|ed|e|)\b(?<failure>[\w ]* failed)?/;

/** Components and the stack last as long as their children. */
const isGroup = (type: string): boolean => /^(hybrid:|pulumi:pulumi:Stack$)/.test(type);

/** Follows the steps of a run. */
export class EngineSteps {
  #rest = "";
  #isPreview = false;
  #isStopping = false;
  #doneCount = 0;
  /** Kind and name of the resources in progress, the oldest first. */
  readonly #pending = new Map<string, string>();
  /** Type and name of each step that has failed. */
  public readonly failed = new Set<string>();

  /** Type and name of each step in progress. */
  public get pending(): readonly string[] {
    return [...this.#pending.keys()];
  }

  public read(text: string): void {
    const lines = (this.#rest + text).split("\n");
    this.#rest = lines.pop() ?? "";
    for (const line of lines) this.#readLine(line);
  }

  #readLine(line: string): void {
    if (line.includes("^C received")) this.#isStopping = true;
    if (/^(Previewing|Updating|Refreshing|Destroying)\b.*\(.+\)/.test(line)) {
      this.#isPreview = line.startsWith("Previewing");
      this.#doneCount = 0;
      this.#pending.clear();
    }
    const { type, name = "", ending, failure } = stepLine.exec(line)?.groups ?? {};
    if (type === undefined || isGroup(type) || this.#isPreview) return;
    const key = `${type} ${name}`;
    if (failure !== undefined) this.failed.add(key);
    if (ending === "ing" && failure === undefined) {
      this.#pending.set(key, `${type.replace(/.*:/, "")} ${name}`);
    } else if (this.#pending.delete(key) && failure === undefined) this.#doneCount += 1;
  }

  /** Such as `12 done, waiting for Server vps-0 and 2 more`. */
  public get status(): string {
    const [oldest, ...others] = this.#pending.values();
    const more = others.length > 0 ? ` and ${others.length} more` : "";
    return [
      this.#isStopping ? "stopping" : this.#doneCount > 0 && `${this.#doneCount} done`,
      this.#isPreview && "waiting for the preview",
      oldest && `waiting for ${oldest}${more}`,
    ]
      .filter(Boolean)
      .join(", ");
  }
}

/** The indented lines below a heading such as `Diagnostics:`, with the heading. */
const section = (output: string, heading: string): string =>
  new RegExp(`^${heading}:\\n(?:(?: .*)?\\n)*`, "m").exec(`${output}\n`)?.[0].trimEnd() ?? "";

/** This advisory is a report in every preview, and no finding. */
export const costPolicy = "monthly-cost-is-shown";

/** The violations and the diagnostics with a warning or an error, of the last run in the output. */
export function findingsOf(output: string): string {
  const lastRun = output.slice(Math.max(0, output.search(/^Updating \(/m)));
  const violations = section(lastRun, "Policies").match(/^ {8}- \[.*(\n( {10}.*)?$)*/gm) ?? [];
  const diagnostics = section(lastRun, "Diagnostics").split(/^(?= {2}\S)/m);
  return [
    ...violations
      .filter((one) => !one.includes(` ${costPolicy} `))
      .map((one) => one.replace(/^ {8}(- )?/gm, "")),
    ...diagnostics
      .filter((one) => /^ {4}(warning|error): /m.test(one))
      .map((one) => one.replace(/^ {2}/gm, "")),
  ]
    .map((one) => one.trimEnd())
    .join("\n\n");
}

/** The first line of each warning and advisory violation, each once. */
export const warningsOf = (output: string): readonly string[] =>
  [...new Set(output.match(/(?<=^ {4})warning: .*|(?<=^ {8}- )\[advisory\].*/gm))].filter(
    (line) => !line.includes(` ${costPolicy} `),
  );

/** Why a run failed: its findings and the engine's own error, or else the end of its output. */
export function causeOf(output: string): string {
  const ownError = /^error: [^]*/m.exec(output)?.[0].trimEnd();
  const correction =
    output.includes("PULUMI_K8S_DELETE_UNREACHABLE") &&
    "Do not set PULUMI_K8S_DELETE_UNREACHABLE: it drops every Kubernetes object from the state. " +
      "See docs/runbooks/interrupted-run.md#the-cluster-is-unreachable";
  const cause = [findingsOf(output), ownError, correction].filter(Boolean).join("\n\n");
  return cause || output.trimEnd().split("\n").slice(-15).join("\n");
}

/** Such as `3 created, 140 unchanged`, from the last summary in the output. */
export const changesOf = (output: string): string =>
  [
    ...section(output.slice(output.lastIndexOf("\nResources:\n")), "Resources").matchAll(
      /\d+ (?!changes|policies)[a-z]+( [a-z]+)*/g,
    ),
  ]
    .map(([count]) => count)
    .join(", ");
