import { copyFileSync } from "node:fs";
import { objectsAt, textAt } from "../../../../base/json";
import { homeNamespace } from "../../../../config/model/network/appAccess";
import { agentsSettle, type Context, deploy } from "../../grounds/cilium/deployment";
import { type Example, ofKind } from "../../grounds/cilium/example";
import { workDirectory } from "../../grounds/cilium/sandbox";
import { type CiliumStage, rootFile } from "../../grounds/cilium/stage";
import { hostSandbox, serve } from "../../grounds/cilium/world";
import { createAuthority } from "../../grounds/daemons/home-proxy/certificates";
import { referenceTo } from "../../../../lab/kubernetes/apiObject";
import { isRolledOut } from "../../../../lab/kubernetes/readiness";
import { ip, nft, router } from "../../grounds/daemons/mesh/network";
import { idOf } from "../../../support/workloads";
import { defaults, namespace, serverName } from "../../../../platform/features/remoteAccess/schema";
import { installCommands, renderedProgram } from "./programs";
import { proxmox } from "./stack";
import { nodePorts } from "./targets";

/** In place of cert-manager, for the home proxy and the Gateway. */
async function issueCertificates(stage: CiliumStage): Promise<void> {
  const authority = await createAuthority(workDirectory);
  copyFileSync(authority.rootFile, rootFile);
  const { combined } = await authority.issue(["*.example.org", "*.home.example.org"]);
  const [key = "", chain = ""] = combined.split("\n\n");
  const ofGateway = objectsAt(ofKind(stage.example, "Gateway")[0], "spec", "listeners")
    .flatMap((one) => objectsAt(one, "tls", "certificateRefs"))
    .map((one) => ({ name: textAt(one, "name"), namespace: "gateway" }));
  const secret = { apiVersion: "v1", kind: "Secret" };
  await stage.apply([
    {
      ...secret,
      metadata: { name: "home-proxy-tls", namespace: homeNamespace },
      stringData: { "tls-combined.pem": combined },
    },
    ...ofGateway.map((metadata) => ({
      ...secret,
      metadata,
      type: "kubernetes.io/tls",
      stringData: { "tls.key": key, "tls.crt": chain },
    })),
  ]);
}

/** The ports of Talos and Proxmox, and the forward that an owner without a VPS adds to the router. */
async function startSurroundings({ nodes, example }: CiliumStage): Promise<void> {
  for (const { name, sandbox } of nodes)
    sandbox.start(
      serve(
        name,
        nodePorts.map((port) => `TCP/${port}`),
      ),
    );
  await ip(router.name, `address replace ${proxmox.address}/32 dev lan`);
  (await hostSandbox(router.name)).start(serve("proxmox", ["TCP/8006", "TCP/22"]));
  const { address } = example.settings.gateway;
  if (address !== undefined)
    await nft(
      router.name,
      `add rule ip forwards translate iifname eth0 udp dport ${defaults.port} dnat to ${address}\n`,
    );
}

/** Applies the objects of the feature, and waits as Pulumi does. */
export async function rollOut(context: Context, { objects }: Example): Promise<void> {
  const { stage } = context;
  for (const object of objects.filter(({ metadata }) => metadata["namespace"] === namespace)) {
    await stage.apply([object]);
    if (object.kind !== "Deployment") continue;
    await context.eventually(`${idOf(object)} is rolled out`, true, async () => {
      const found = await stage.client.get(referenceTo(object));
      return found && isRolledOut(found);
    });
  }
  // Pulumi does not wait for the grace period of a pod.
  await context.eventually(
    "pods of the server",
    1,
    async () =>
      (await stage.client.list("v1", "Pod")).filter((pod) =>
        idOf(pod).startsWith(`${namespace}/${serverName}`),
      ).length,
    15,
  );
}

export async function setUp(context: Context): Promise<void> {
  const { stage } = context;
  const { example } = stage;
  installCommands();
  stage.kubelet.programFor = renderedProgram;
  await startSurroundings(stage);
  await stage.apply([
    ...ofKind(example, "Namespace"),
    ...ofKind(example, "ConfigMap", "ServiceAccount", "ClusterRole", "ClusterRoleBinding").filter(
      ({ metadata }) => metadata.name.startsWith("home-"),
    ),
  ]);
  await issueCertificates(stage);
  await deploy(context);
  await rollOut(context, example);
  await agentsSettle(context);
}
