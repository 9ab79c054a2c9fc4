import { readFileSync } from "node:fs";
import { backendFiles } from "../../cli/stack/state/backendFiles";
import { refresh, withRepeatedUpdates } from "../../cli/stack/state/stateEdits";
import { compareWithCluster } from "../../cli/deploy/up/unrecorded";
import { Connection, UnreachableError } from "../../components/shared/kubernetes/connection";
import { type Json, objectsAt, textAt } from "../../base/json";
import type { StateResource } from "../../base/pulumi/state";
import { ApiClient } from "../kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../kubernetes/apiObject";
import type { Lab } from "../lab";
import { supervisorStatus } from "../supervisor/control";

/** Reads the file, which is faster than a start of Pulumi. */
const kubernetesResources = ({ backendUrl }: Lab): readonly StateResource[] =>
  backendFiles(backendUrl, "stacks")
    .filter((file) => file.endsWith("/lab.json"))
    .map((file) => JSON.parse(readFileSync(file, "utf8")) as Json)
    .flatMap((stored) => objectsAt(stored, "checkpoint", "latest", "resources"))
    .filter((resource) =>
      textAt(resource, "type").startsWith("kubernetes:"),
    ) as unknown as StateResource[];

/** Makes the next deployment repeat the updates that a cancelled run has left unrecorded, as `hybrid up` does. */
export async function repeatCancelledUpdates(lab: Lab): Promise<void> {
  const { adminKubeconfig, phase } = supervisorStatus(lab.directory) ?? {};
  const resources = kubernetesResources(lab);
  if (phase !== "ready" || adminKubeconfig === undefined || resources.length === 0) return;
  const cluster = Connection.fromKubeconfig(readFileSync(adminKubeconfig, "utf8"));
  try {
    const { changed, deleted, pendingRevisions } = await compareWithCluster(cluster, resources);
    for (const secret of pendingRevisions) {
      const reference = referenceTo({ ...secret, apiVersion: "v1", kind: "Secret" } as ApiObject);
      await new ApiClient(cluster).delete(reference, { isForced: true });
    }
    if (deleted.length > 0) await refresh(lab.cli, deleted);
    if (changed.length === 0) return;
    const urns = changed.map(({ urn }) => urn);
    await lab.cli.importState(withRepeatedUpdates(await lab.cli.state(), urns));
  } catch (error) {
    if (!(error instanceof UnreachableError)) throw error;
  } finally {
    cluster.close();
  }
}
