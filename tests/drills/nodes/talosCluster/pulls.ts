import { containerStatuses } from "../../../../components/shared/kubernetes/imagePulls";
import { textAt } from "../../../../base/json";
import { drillAddress } from "../../grounds/realNode/network";
import { type Context, eventually } from "./checks";
import { refusedImage } from "./images";
import { keep, observe } from "./recording";

const namespace = "pulls";

/** Images by the name of their pod, with a part of containerd's message. */
const failures = {
  "unknown-tag": [refusedImage(404), "not found"],
  forbidden: [refusedImage(403), "403 Forbidden"],
  "rate-limit": [refusedImage(429), "429 Too Many Requests"],
  outage: [refusedImage(503), "503 Service Unavailable"],
  "closed-port": [`${drillAddress}:5000/app:1`, "connection refused"],
  "no-dns": ["registry.drill.test/app:1", "lookup registry.drill.test"],
} as const;

export async function pulls(context: Context): Promise<void> {
  const { stage: cluster } = context;
  await cluster.kubectl("create", "namespace", namespace);
  await eventually(context, "the namespace takes pods", true, () =>
    cluster.kubectl("get", "--namespace", namespace, "serviceaccount/default").then(() => true),
  );
  for (const [name, [image]] of Object.entries(failures)) {
    const spec = {
      nodeName: cluster.lastNode.name,
      automountServiceAccountToken: false,
      containers: [{ name, image }],
    };
    const metadata = { name, namespace, labels: { app: name } };
    const pod = { apiVersion: "v1", kind: "Pod", metadata, spec };
    await cluster.client.apply(pod, { manager: "drill" });
  }
  await eventually(context, "pods that do not name their failed pull", [], async () => {
    const recording = await observe(cluster, namespace);
    keep("failedPulls", recording);
    const statuses = recording.pods.flatMap(containerStatuses);
    return Object.entries(failures).flatMap(([name, [, text]]) => {
      const status = statuses.find((one) => one["name"] === name);
      const message = textAt(status, "state", "waiting", "message");
      return message.includes(text) ? [] : `${name}: ${message}`;
    });
  });
  await cluster.kubectl("delete", "--namespace", namespace, "pods", "--all", "--wait=false");
}
