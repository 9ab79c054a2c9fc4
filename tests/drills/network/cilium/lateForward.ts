import { repeatRequests } from "../../../../cli/deploy/up/certificateRequests";
import { readSnapshot } from "../../../../cli/health/status/snapshot";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { numberAt, textAt } from "../../../../base/json";
import { nft, router } from "../../grounds/daemons/mesh/network";
import { applyIssuers, certificatesAreIssued } from "./certificates";
import type { Context } from "../../grounds/cilium/deployment";
import { listenersOf } from "../../grounds/cilium/example";

const closed = `table ip closed {
  chain forward {
    type filter hook forward priority filter;
    iifname eth0 tcp dport 80 drop
  }
}
`;

/** Deploys before the router forwards port 80, and then repeats the requests as `hybrid up` does. */
export async function forwardLate(context: Context): Promise<void> {
  const { client, example, controlPlane } = context.stage;
  const api = Connection.fromKubeconfigFiles(controlPlane.adminKubeconfig);
  const remove = async (path: string): Promise<void> => {
    await api.ask({ method: "DELETE", path });
  };
  const repeat = async (): Promise<readonly string[]> => {
    await repeatRequests({ remove }, await readSnapshot(api), listenersOf(example));
    await certificatesAreIssued(context);
    const secrets = await client.list("v1", "Secret", { namespace: "gateway" });
    return secrets.flatMap((one) => textAt(one, "data", "tls.crt") || []).toSorted();
  };
  await context.step("ordering certificates before the router forwards port 80", async () => {
    await nft(router.name, closed);
    await applyIssuers(context.stage);
    const once = listenersOf(example).map(() => 1);
    await context.eventually("each order has failed", once, async () =>
      (await client.list("cert-manager.io/v1", "Certificate")).map((one) =>
        numberAt(one, "status", "failedIssuanceAttempts"),
      ),
    );
  });
  await context.step("adding the forward, and repeating the orders", async () => {
    await nft(router.name, "delete table ip closed");
    const issued = await repeat();
    context.check("a repetition keeps issued certificates", await repeat(), issued);
  });
  api.close();
}
