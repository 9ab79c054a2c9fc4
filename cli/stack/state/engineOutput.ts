/* Reads what `pulumi up`, `preview`, `refresh` and `destroy` print without a terminal. */

/** Such as ` +  hcloud:index:Server vps-0 creating (0s)`. A preview prints `create`. */
const stepLine =
  /^ [-+~=<> ]{2} (?<type>[\w-]+:\S+) (?<name>.+?) \**(?:creat|updat|delet|replac|import|refresh|read)(?<ending>ing|ed|e|)\b(?<failure>[\w ]* failed)?/;

/** What a hook prints while it waits for a node, such as `vps-0: waiting for control planes, 50 s: …`. The summary repeats it. */
const waitLine =
  /^ .{2} pulumi:pulumi:Stack .*? (?<text>[\w.-]+: waiting for (?:Talos|control planes|the (?:node|installation|Image Factory))\b.*)/;
/** Most gates open sooner. */
const quietSeconds = 45;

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

  readonly #waits = new Set<string>();

  /** @param onWait receives each reason of a hook's wait once */
  public constructor(private readonly onWait?: (text: string) => void) {}

  /** Type and name of each step in progress. */
  public get pending(): readonly string[] {
    return [...this.#pending.keys()];
  }

  public read(text: string): void {
    const lines = (this.#rest + text).split("\n");
    this.#rest = lines.pop() ?? "";
    for (const line of lines) this.#readLine(line);
  }

  #readWait(line: string): void {
    const text = waitLine.exec(line)?.groups?.["text"]?.trimEnd();
    if (text === undefined) return;
    const [time = "", seconds = Infinity] = /, (\d+) s(?=:)/.exec(text) ?? [];
    const reason = text.replace(time, "");
    if (Number(seconds) < quietSeconds || this.#waits.has(reason)) return;
    this.#waits.add(reason);
    this.onWait?.(text);
  }

  #readLine(line: string): void {
    this.#readWait(line);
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

/** The name under which `policies/` serves its rules. */
export const ownPack = "hybrid-cluster";

/** This advisory of our pack is a report in every preview, and no finding. */
export const costPolicy = "monthly-cost-is-shown";

/** Follows the name of a rule of another pack. */
export const packNote = (pack: string): string => `(pack ${pack})`;

/** Each violation with its message. The engine names the resource in its first line, and the pack only in a heading. */
function violationsOf(output: string): readonly string[] {
  const ofPacks = section(output, "Policies").split(/^(?= {4}\S)/m);
  return ofPacks.flatMap((ofPack) => {
    const [, pack = ""] = /^ {4}\S+ (.+?)@v/.exec(ofPack) ?? [];
    const violations = (ofPack.match(/^ {8}- \[.*(\n( {10}.*)?$)*/gm) ?? []).map((violation) =>
      violation.replace(/^ {8}(- )?/gm, ""),
    );
    return pack === ownPack
      ? violations.filter((violation) => !violation.includes(` ${costPolicy} `))
      : violations.map((violation) =>
          violation.replace(/.*/, (line) => `${line}  ${packNote(pack)}`),
        );
  });
}

const lastRunOf = (output: string): string =>
  output.slice(Math.max(0, output.search(/^Updating \(/m)));

/** The violations and the diagnostics with a warning or an error, of the last run in the output. */
export function findingsOf(output: string): string {
  const lastRun = lastRunOf(output);
  const diagnostics = section(lastRun, "Diagnostics").split(/^(?= {2}\S)/m);
  return [
    ...violationsOf(lastRun),
    ...diagnostics
      .filter((block) => /^ {4}(warning|error): /m.test(block))
      .map((block) => block.replace(/^ {2}/gm, "")),
  ]
    .map((finding) => finding.trimEnd())
    .join("\n\n");
}

/** The first line of each warning and advisory violation, each once. */
export function warningsOf(output: string): readonly string[] {
  const advisories = violationsOf(output).flatMap(
    (violation) => /^\[advisory\].*/.exec(violation) ?? [],
  );
  return [...new Set([...advisories, ...(output.match(/(?<=^ {4})warning: .*/gm) ?? [])])];
}

/**
 * A hook's explanation, such as `vps-0 (192.0.2.1): … Fix: …`. The engine prints it among its own diagnostics, which are
 * only text. A match changes their order and drops repetitions. Without one, all of them are printed.
 */
const nodeHint = /(?<=^ {4})[\w.-]+ \([\d.]+\): .* Fix: .*/gm;

/** If a hook has explained the failure of a node: each error of the run once, and then the explanations. */
function nodeFailureOf(output: string): string | undefined {
  const lastRun = lastRunOf(output);
  const diagnostics = section(lastRun, "Diagnostics");
  const hints = diagnostics.match(nodeHint);
  if (hints === null || lastRun.includes("[mandatory]")) return undefined;
  const errors = diagnostics.split(/^(?= {2}\S)/m).flatMap((block) => {
    const [heading = ""] = block.trimStart().split("\n");
    // The provider also logs the error that it returns.
    const [ofTalos] = block.match(/(?<=^ {4}error: [^]*)rpc error: .*/gm)?.slice(-1) ?? [];
    if (heading.startsWith("talos:") && ofTalos) return `${heading}\n  error: ${ofTalos}`;
    const own = block
      .split(/^(?= {4}(?:error:|warning:|[\w.-]+(?: \([\d.]+\):|: waiting for)) )/m)
      .filter((entry) => /^ {4}error: (?!update failed)/.test(entry));
    return own.length > 0 ? `${heading}\n${own.join("").replace(/^ {2}/gm, "").trimEnd()}` : [];
  });
  return [...errors, ...hints].join("\n\n");
}

/** Why a run failed: its findings and the engine's own error, or else the end of its output. */
export function causeOf(output: string): string {
  const ownError = /^error: [^]*/m.exec(output)?.[0].trimEnd();
  const correction =
    output.includes("PULUMI_K8S_DELETE_UNREACHABLE") &&
    "Do not set PULUMI_K8S_DELETE_UNREACHABLE: it drops every Kubernetes object from the state. " +
      "See docs/runbooks/interrupted-run.md#the-cluster-is-unreachable";
  const findings = nodeFailureOf(output) ?? findingsOf(output);
  const cause = [findings, ownError, correction].filter(Boolean).join("\n\n");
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
