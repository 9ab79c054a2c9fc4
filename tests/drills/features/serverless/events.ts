import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import type { Drill } from "../../harness/drill";
import { restartsIn, shellOf } from "../../grounds/realNode/pods/podDrill";
import { drillAddress } from "../../grounds/realNode/network";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { eventing } from "../../../../platform/features/serverless/eventing";
import { serving } from "../../../../platform/features/serverless/serving";
import { collectorPort } from "./images";
import { fallsAsleep } from "./stack";

const send = (type: string, id: number): string =>
  `timeout 300 wget -S -q -O - --post-data '{"order":${id}}' --header 'Content-Type: application/json' ${Object.entries(
    { Specversion: "1.0", Type: type, Source: "shop", Id: id },
  )
    .map(([name, value]) => `--header 'Ce-${name}: ${value}'`)
    .join(" ")} "$K_SINK" 2>&1 | head -n 1`;

export const events: Drill<RealNodeStage> = {
  name: "knative events",
  description: "events and a schedule reach their subscribers, and wake one",
  async run(context) {
    const received = new Set<string>();
    const collector = createServer((incoming, outgoing) => {
      void text(incoming).then((line) => {
        received.add(line.trim());
        outgoing.end();
      });
    });
    await once(collector.listen(collectorPort, drillAddress), "listening");
    await context.step("send three events while a subscriber sleeps", async () => {
      await fallsAsleep(context, "api");
      const inShop = shellOf(context, "shop", "deployment/shop");
      for (const [id, type] of ["order.other", "order.created", "order.paid"].entries()) {
        context.check(
          `the broker's answer to ${type}`,
          await inShop(send(type, id)),
          "HTTP/1.1 202 Accepted",
        );
      }
      await context.eventually(
        "what the applications got",
        [
          'api: order.created {"order":1}',
          "shop: dev.knative.sources.ping",
          'shop: order.paid {"order":2}',
        ],
        () => [...received].sort(),
      );
    });
    collector.close();
    for (const { namespace } of [serving, eventing]) {
      context.measure(`restarts in ${namespace}`, String(await restartsIn(context, namespace)));
    }
  },
};
