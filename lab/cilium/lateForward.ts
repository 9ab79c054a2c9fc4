import { repeatOrders } from "../../cli/health/verify/repeatOrders";
import { numberAt, textAt } from "../../config/json";
import { run } from "../daemons/command";
import { programOf } from "../daemons/prerequisites";
import { nft, router } from "../mesh/network";
import { applyIssuers, certificatesAreIssued } from "./certificates";
import type { Context } from "./deployment";
import { listenersOf } from "./example";
import { workDirectory } from "./sandbox";

const closed = `table ip closed {
  chain forward {
    type filter hook forward priority filter;
    iifname eth0 tcp dport 80 drop
  }
}
`;

/** Deploys before the router forwards port 80, and then runs the command that `hybrid up` prints. */
export async function forwardLate(context: Context): Promise<void> {
  const { client, example, controlPlane } = context.stage;
  const flags = [
    `--kubeconfig=${controlPlane.adminKubeconfig}`,
    `--cache-dir=${workDirectory}/kubectl`,
  ];
  const repeat = async (): Promise<readonly string[]> => {
    await run(programOf("kubectl"), [...repeatOrders.split(" ").slice(1), ...flags]);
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
    context.check("the command keeps issued certificates", await repeat(), issued);
  });
}
