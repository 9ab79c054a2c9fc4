import { apiUrl } from "../../../../components/shared/certificates/kubeconfig";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import type { Json } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { allowanceManager } from "../../../../config/model/storage/allowanceQuota";
import { hcloudStorageClass } from "../../../../config/model/storage/volumeClasses";
import type { Context } from "../talosCluster/checks";

const claim = {
  metadata: { name: "probe" },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: hcloudStorageClass,
    resources: { requests: { storage: "10Gi" } },
  },
};

const privilegedPod = {
  metadata: { name: "probe" },
  spec: { containers: [{ name: "main", image: "probe", securityContext: { privileged: true } }] },
};

/** The control planes whose API server refuses the dry run of an object with this text. */
async function refusing(
  { stage }: Context,
  resource: string,
  body: Json,
  text: string,
): Promise<readonly string[]> {
  const connection = Connection.fromKubeconfigFiles(`${stage.owner.project}/kubeconfig`);
  // With this manager, the admission policies let it pass, so only the machine config can refuse it.
  const query = { dryRun: "All", fieldManager: allowanceManager };
  const path = `/api/v1/namespaces/default/${resource}`;
  const names: string[] = [];
  for (const { name, address } of stage.controlPlanes) {
    const api = connection.to(apiUrl({ address }));
    const answer = await api.ask({ method: "POST", path, query, body }).then(() => "", messageOf);
    api.close();
    if (answer.includes(text)) names.push(name);
  }
  return names;
}

/** @param names the control planes whose machine config has the entry of the allowances */
export async function expectLimitedClaims(
  context: Context,
  names: readonly string[],
): Promise<void> {
  context.check(
    "API servers that demand a quota for a claim at Hetzner",
    await refusing(context, "persistentvolumeclaims", claim, "insufficient quota to consume"),
    names,
  );
  context.check(
    "API servers with Talos's Pod Security admission",
    await refusing(context, "pods", privilegedPod, 'violates PodSecurity "baseline'),
    context.stage.controlPlanes.map(({ name }) => name),
  );
}
