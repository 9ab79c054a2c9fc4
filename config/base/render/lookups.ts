import { type ChartFile, chartFiles, writeChart } from "./chartFiles";
import { RenderError } from "./renderer";

/*
 * The function `lookup` of a template reads the cluster. Without one, Helm answers that no object exists. Most charts
 * call it only with certain values. So Helm renders a copy of the chart in which these calls fail.
 */

const comment = /\{\{-?\s*\/\*[^]*?\*\/\s*-?\}\}/g;
const action = /\{\{[^]*?\}\}/g;
const call = /(?<![\w.$"-])lookup(?=\s+(?=["$.(])(?:"[^"]*"\s+"(\w+)")?)/g;

/** The kinds that a file looks up; "" for one that is no literal. */
function kindsLookedUp({ name, read }: ChartFile): readonly string[] {
  if (!/(^|\/)templates\//.test(name) || name.endsWith("NOTES.txt")) return [];
  const actions = read().toString().replaceAll(comment, "").match(action) ?? [];
  return actions.flatMap((code) => [...code.matchAll(call)].map(([, kind = ""]) => kind));
}

/** It reads only Secrets, and declares no other object. Many charts keep a generated password in that way. */
function isForPassword(file: ChartFile): boolean {
  const template = file.read().toString();
  const declared = [...template.matchAll(/^kind: *"?(\S*?)"?\s*$/gm)].map(([, kind]) => kind);
  return [...kindsLookedUp(file), ...declared].every((kind) => kind === "Secret");
}

function withFailingCalls({ name, read }: ChartFile): ChartFile {
  const template = read().toString();
  const changed = template.replaceAll(action, (code) => code.replaceAll(call, "fail"));
  return { name, read: () => Buffer.from(changed) };
}

/**
 * Whether a chart keeps a password with `lookup`.
 *
 * @param chart the path of a folder or an archive that `render` accepts
 * @param render renders another chart with the same values
 * @throws RenderError if it reads anything else of the cluster
 */
export async function looksUpPasswords(
  chart: string,
  scratch: string,
  render: (copy: string) => Promise<unknown>,
): Promise<boolean> {
  const files = chartFiles(chart);
  /** Helm's error, if it reaches a call in one of these templates. */
  const errorIn = async (callers: readonly ChartFile[]): Promise<string | undefined> => {
    if (callers.length === 0) return undefined;
    const copy = files.map((file) => (callers.includes(file) ? withFailingCalls(file) : file));
    return render(writeChart(copy, scratch)).then(() => undefined, String);
  };
  const callers = files.filter((file) => kindsLookedUp(file).length > 0);
  if ((await errorIn(callers)) === undefined) return false;
  const error = await errorIn(callers.filter((file) => !isForPassword(file)));
  if (error === undefined) return true;
  // The last place in the error is that of the call.
  const template = error.match(/\S+\/templates\/[^\s:]+(?=:\d)/g)?.at(-1) ?? "a template";
  throw new RenderError(`${template} reads the cluster with lookup`);
}
