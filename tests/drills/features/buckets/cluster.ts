import { accessOfText } from "../../../../components/shared/kubernetes/clusterAccess";
import { startAlone } from "../../grounds/controlPlane/alone";
import { run } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";
import { tokenOf } from "../../harness/controller";
import { definitions } from "../../../../lab/kubernetes/definitions/schema";
import { namespace, serverName } from "../../../../platform/features/buckets/requests";
import { keeperAccount } from "../../../../platform/features/buckets/server";
import { mountAccount } from "./pod";

/** Starts a real API server with the keeper's account, and a `Bucket` for each `<tenant>.<name>`. @returns its kubectl */
export async function startCluster(
  names: readonly string[],
): Promise<(args: string) => Promise<string>> {
  const { kubeconfig, adminKubeconfig } = await startAlone("/run/control-plane");
  const kubectl = (args: string, input?: string): Promise<string> =>
    run(programOf("kubectl"), [`--kubeconfig=${adminKubeconfig}`, ...args.split(" ")], input);
  const apply = (items: readonly object[]): Promise<string> =>
    kubectl("apply -f -", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  const apiVersion = "hybrid.cluster/v1";
  for (const name of [namespace, "tenant-alice", "tenant-removed"])
    await kubectl(`create namespace ${name}`);
  await apply([...keeperAccount, ...definitions(apiVersion, "Namespaced", "Bucket")]);
  await kubectl("wait customresourcedefinitions --all --for=condition=Established");
  await apply(
    names.map((bucket) => {
      const [tenant, name] = bucket.split(".");
      return { apiVersion, kind: "Bucket", metadata: { name, namespace: `tenant-${tenant}` } };
    }),
  );
  const { server, credentials } = accessOfText(kubeconfig);
  const token = await tokenOf(kubeconfig, { namespace, serviceAccount: serverName });
  mountAccount(new URL(server), { token, "ca.crt": credentials.ca ?? "" });
  return kubectl;
}
