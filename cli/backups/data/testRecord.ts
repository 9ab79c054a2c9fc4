import { backupNamespace } from "../../../config/model/backups/volumeServers";
import type { ConfigMap } from "../../../base/kubernetes/kinds/builtIn";
import type { StackContext } from "../../stack/context";

/* The results of `hybrid backup --test`: a ConfigMap with `<outcome> <time>` for each owner. */

export const testRecordName = "backup-test";
/** The name is always the same, so that the next test finds what a killed one has left. */
export const scratchClaim = "hybrid--backup-test";
export type TestOutcome = "passed" | "partial" | "failed";

/** Has the time of the last test of all owners. No namespace has this name. */
const wholeKey = "_all";

/** @param isWhole the results replace all earlier ones @param untested these keep an earlier failure */
export async function recordTest(
  { cluster, now }: Pick<StackContext, "cluster" | "now">,
  results: ReadonlyMap<string, TestOutcome>,
  isWhole: boolean,
  untested: readonly string[],
): Promise<void> {
  const [path, time] = [`/api/v1/namespaces/${backupNamespace}/configmaps`, now.toISOString()];
  const former =
    (await cluster.find(`${path}/${testRecordName}`)) ??
    (await cluster.create(path, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: testRecordName },
    }));
  const data = new Map<string, string | null>();
  if (isWhole) for (const { owner } of testsIn(former).results) data.set(owner, null);
  for (const [owner, outcome] of results) data.set(owner, `${outcome} ${time}`);
  for (const { owner, outcome } of testsIn(former).results)
    if (outcome === "failed" && untested.includes(owner) && results.get(owner) !== "failed")
      data.delete(owner);
  await cluster.patch(`${path}/${testRecordName}`, {
    data: { ...Object.fromEntries(data), ...(isWhole && { [wholeKey]: time }) },
  });
}

export const testsIn = (record: ConfigMap | undefined) => ({
  wholeAt: record?.data?.[wholeKey] ?? "",
  results: Object.entries(record?.data ?? {})
    .filter(([key]) => key !== wholeKey)
    .map(([owner, text]) => {
      const [outcome = "", time = ""] = text.split(" ");
      return { owner, outcome, time };
    }),
});
