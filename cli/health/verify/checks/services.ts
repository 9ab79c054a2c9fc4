import { ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { failed, noSocketPrograms, restartCilium } from "../diagnosis";
import { download, onEachNode } from "../probes";

/** Each node calls the Service of its own pod, so that the result does not depend on the network between nodes. */
export const services: ClusterCheck = {
  title: "calling Services",
  run: async ({ sandbox, probes }) =>
    onEachNode(await probes(), async ({ node, pod, hostPod, serviceAddress }) => {
      const reaches = async (client: string): Promise<boolean> =>
        (await sandbox.exec(client, [download(`http://${serviceAddress}`)])).every(
          ({ isOk }) => isOk,
        );
      if (!(await reaches(pod))) {
        const cause = "Cilium does not translate the addresses of Services on this node";
        return [
          failed(node.name, "a pod does not reach a ClusterIP", { cause, fix: restartCilium }),
        ];
      }
      if (await reaches(hostPod))
        return [ok(node.name, "pods and host processes reach a ClusterIP")];
      return [
        failed(node.name, "pods reach a ClusterIP, but host processes do not", noSocketPrograms),
      ];
    }),
};
