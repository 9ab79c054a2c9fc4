import type { Change } from "../../../config/problems/fix";
import { fullKey } from "../../../config/file/configKeys";
import { extended } from "../../stack/context";
import { StackSecrets } from "../../stack/project/stackSecrets";
import { changeSettings } from "../../stack/project/writeSettings";
import type { RestoreRun } from "./context";

/** What a restore writes to the stack file, after its question. */
export interface StackEdits {
  readonly changes: readonly Change[];
  /** By key, without `hybrid:`. */
  readonly secrets: Readonly<Record<string, string>>;
}

/** The run as it will be with these secrets and settings. */
export function withPending(
  run: RestoreRun,
  secrets: StackEdits["secrets"],
  settings = run.settings,
): RestoreRun {
  const merged = async (): Promise<StackEdits["secrets"]> => ({
    ...(await run.secrets()),
    ...secrets,
  });
  return extended(run, { settings, secrets: merged });
}

export const editLines = ({ changes, secrets }: StackEdits): readonly string[] => [
  ...changes.map(
    ({ path, value }) => `hybrid:${path}: ${`${value ?? "removed"}`.replace(/\n.*/s, " …")}`,
  ),
  ...Object.keys(secrets).map((key) => `the secret ${key}`),
];

export async function applyEdits(run: RestoreRun, { changes, secrets }: StackEdits): Promise<void> {
  await changeSettings(run, changes);
  for (const [key, value] of Object.entries(secrets)) {
    await new StackSecrets(run).set(key.includes(":") ? key : fullKey(key), value);
  }
}
