import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import type { Drill, DrillContext } from "../../harness/drill";
import { drillAddress } from "../../grounds/realNode/network";
import type { RealNodeOptions, RealNodeStage } from "../../grounds/realNode/stage";

type Context = DrillContext<RealNodeStage>;

const image = "busybox:1";
const hostname = "server.drill.test";

export const options: RealNodeOptions = {
  images: [{ name: image }],
  nodes: ["vps", "home"].map((name) => ({ name, labels: { site: name } })),
  hostnames: [hostname],
};

const metadata = (name: string) => ({ name, namespace: "default", labels: { name } });

const pod = (name: string, site: string, container: JsonObject, spec: JsonObject = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: metadata(name),
  spec: { nodeSelector: { site }, containers: [{ name, image, ...container }], ...spec },
});

const failureOf = (command: Promise<string>): Promise<string> =>
  command.catch((error: unknown) => /Permission denied|Read-only/.exec(String(error))?.[0] ?? "");

const confinement: Drill<RealNodeStage> = {
  name: "confinement",
  description: "root of a node is not the machine's, and has neither its files nor its network",
  run: async (context) => {
    const [node] = context.stage.nodes;
    const ids = (await node.run("cat", "/proc/self/uid_map")).trim().split(/\s+/);
    context.check("users", ids, ["0", String(node.rootId), "65536"]);
    const owner = await node.run("stat", "--format=%u", "/proc/sys/kernel/panic");
    context.check("owner of the kernel's settings: a user of no node", owner.trim(), "65534");
    context.check("the shared programs", await failureOf(node.run("touch", "/usr/x")), "Read-only");
    const project = await node.run("sh", "-c", '[ -e "$0/package.json" ] || echo no', root);
    context.check("sees the project", project.trim(), "no");
    const routes = readFileSync("/proc/net/route", "utf8").match(/^\S+(?=\t[\dA-F]{8})/gm);
    context.check("links that the drill routes to", [...new Set(routes)], ["nodes"]);
  },
};

/** What a pod at the other site gets from a URL. */
const fetched = ({ stage }: Context, url: string): Promise<string> =>
  stage
    .kubectl("exec", "client", "--", "timeout", "5", "wget", "-qO-", url)
    .catch(() => "no answer");

const pods: Drill<RealNodeStage> = {
  name: "pods",
  description: "pods reach each other across nodes; a killed node returns with its volumes",
  run: async (context) => {
    const { stage } = context;
    const serve = "echo -n x >>/data/index.html && exec httpd -f -p 8080 -h /data";
    const mounts = [{ name: "data", mountPath: "/data" }];
    await stage.apply([
      {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: metadata("data"),
        spec: {
          storageClassName: "proxmox",
          accessModes: ["ReadWriteOnce"],
          resources: { requests: { storage: "1Gi" } },
        },
      },
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: metadata("web"),
        spec: { selector: { name: "web" }, ports: [{ port: 80, targetPort: 8080 }] },
      },
      pod("client", "vps", { command: ["sleep", "9999"] }),
      pod(
        "web",
        "home",
        { command: ["sh", "-c", serve], volumeMounts: mounts },
        {
          terminationGracePeriodSeconds: 1,
          securityContext: { runAsUser: 1_000, fsGroup: 1_000 },
          volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
        },
      ),
      pod(
        "greedy",
        "vps",
        { command: ["tail", "/dev/zero"], resources: { limits: { memory: "32Mi" } } },
        { restartPolicy: "Never" },
      ),
    ]);
    const page = () => fetched(context, "http://web.default");
    await context.eventually("a Service on the other node", "x", page);
    // The API server calls webhooks in the same way.
    const proxy = "/api/v1/namespaces/default/services/web:80/proxy/";
    context.check("from the API server", await stage.kubectl("get", "--raw", proxy), "x");
    const server = createServer((_, response) => response.end("drill")).listen(80, drillAddress);
    await once(server, "listening");
    context.check("a server of the drill", await fetched(context, `http://${hostname}`), "drill");
    await context.eventually("a pod above its memory limit", "OOMKilled", async () => {
      const [greedy] = await stage.pods("default", "name=greedy");
      const [status] = objectsAt(greedy, "status", "containerStatuses");
      return textAt(status, "state", "terminated", "reason");
    });
    await stage.nodes[1]?.kill();
    context.check("after the node was killed", await page(), "no answer");
    await stage.nodes[1]?.start();
    await context.eventually("after its second start", "xx", page);
    const volume = await stage.claimDirectory("default", "data");
    await stage.kubectl("delete", "pod/web", "pvc/data");
    await context.eventually("the volume of a deleted claim", false, () => existsSync(volume));
  },
};

export const drills = [confinement, pods];
