import type { ConfigMap } from "../../../base/kubernetes/kinds/builtIn";
import type { NodeContext } from "./context";

/*
 * A ConfigMap names the server or VM that an unfinished replacement removes. With it, a repeated command
 * does not replace the new one, on whichever workstation it runs.
 */

const configMaps = "/api/v1/namespaces/kube-system/configmaps";
const recordName = (nodeName: string): string => `replace-${nodeName}`;
const pathOf = (nodeName: string): string => `${configMaps}/${recordName(nodeName)}`;

export async function recordedIdentity(
  { cluster }: NodeContext,
  nodeName: string,
): Promise<string | undefined> {
  const record: ConfigMap | undefined = await cluster.find(pathOf(nodeName));
  return record === undefined ? undefined : (record.data?.["identity"] ?? "");
}

export async function createRecord(
  { cluster }: NodeContext,
  nodeName: string,
  identity: string,
): Promise<void> {
  const body = { metadata: { name: recordName(nodeName) }, data: { identity } };
  await cluster.create(configMaps, body);
}

/** The IDs of the old machine in the discovery service. */
export async function recordedEntries(
  { cluster }: NodeContext,
  nodeName: string,
): Promise<readonly string[]> {
  const record: ConfigMap | undefined = await cluster.find(pathOf(nodeName));
  return (record?.data?.["affiliates"] ?? "").split(" ").filter(Boolean);
}

export async function recordEntries(
  { cluster }: NodeContext,
  nodeName: string,
  ids: readonly string[],
): Promise<void> {
  await cluster.patch(pathOf(nodeName), { data: { affiliates: ids.join(" ") } });
}

export async function deleteRecord({ cluster }: NodeContext, nodeName: string): Promise<void> {
  await cluster.remove(pathOf(nodeName));
}
