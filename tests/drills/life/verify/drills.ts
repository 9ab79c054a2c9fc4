import { image } from "../../../../cli/health/verify/pods";
import { mtuChain } from "../../../../config/model/network/mtuChain";
import { onSite } from "../../../../config/names/siteLabel";
import type { Needs } from "../../grounds/daemons/prerequisites";
import { drillAddress, podCidr, serviceCidr } from "../../grounds/realNode/network";
import { policyImage, policyProgram, queueRule } from "../../grounds/realNode/networkPolicies";
import type { RealNodeOptions } from "../../grounds/realNode/stage";
import { dnsImage } from "./dnsServers";
import { delegation, https, login, loginHosts, nameServers } from "./nameScenarios";
import {
  authorityHost,
  expectReport,
  homeNode,
  hybridVerify,
  leftovers,
  only,
  stackNodes,
  talosconfigFile,
} from "./owner";
import { dropping, nodeOf, scenario, storageClass } from "./scenario";
import {
  createGateway,
  createStores,
  openLoopback,
  relayImage,
  runOperator,
  startCaches,
  startProxy,
} from "./standIns";
import { exporterImage, kubeSpan, tunnelMetrics } from "./tunnelScenarios";

export const verifyNeeds = {
  programs: [policyProgram],
  commands: { nginx: "nginx" },
} as const satisfies Needs;

export const options: RealNodeOptions & { readonly needs: Needs } = {
  images: [{ name: image }, policyImage, relayImage, dnsImage, exporterImage],
  nodes: [
    ...(["vps", "home"] as const).map((site) => ({ name: `${site}-0`, labels: onSite(site) })),
    // Only in the stacks with two name servers.
    { name: "vps-1" },
  ],
  hostnames: [authorityHost, ...loginHosts],
  podMtuBytes: mtuChain([1_500]).podRouteMtuBytes,
  needs: verifyNeeds,
};

/** For faults that show only when the time is over. */
const shortTimeout = ["--timeout", "45"];

const onBothNodes = (line: string, pattern: RegExp) => ({
  [`${line} vps-0`]: pattern,
  [`${line} home-0`]: pattern,
});
const betweenPods = `ip saddr ${podCidr} ip daddr ${podCidr}`;
const toService = `ip daddr ${serviceCidr} tcp dport 80`;

const healthy = scenario(
  "healthy",
  "what the nodes have passes; KubeSpan, the Gateway and Vault are not checked",
  async (context) => {
    const { code, output } = await hybridVerify(context, {});
    context.measure("its output", `\n${output}`);
    const lines = [...output.matchAll(/^ {2}(ok|PROBLEM|not checked) +(\w+) +(\S.*?) {2}/gm)].map(
      (match) => match.slice(1).join(" "),
    );
    context.check("report", lines, [
      `not checked kubespan ${talosconfigFile}`,
      ...["pods", "network", "services", "dns"].map((check) => `ok ${check} vps-0, home-0`),
      "not checked gateway gateway/shared",
      "ok policy vps-0, home-0",
      "ok volumes hcloud-volumes and 3 more",
      "not checked vault vault",
    ]);
    context.check("exit code", code, 3);
    context.check(
      "volumes and namespaces at its end",
      (await leftovers(context)).filter((name) => !name.startsWith("storageclass")),
      [],
    );
  },
);

const interrupted = scenario(
  "interrupted",
  "Ctrl-C removes the namespace and its volumes; another cluster is refused",
  async (context) => {
    let sent: Promise<void> | undefined;
    const hasVolume = async (): Promise<boolean> =>
      (await leftovers(context)).some((name) => name.startsWith("persistentvolume"));
    const end = await hybridVerify(context, {
      args: only("pods", "volumes"),
      at: [
        "creating a volume",
        (command) => {
          sent = context
            .eventually("a volume exists", true, hasVolume)
            .then(() => void command.kill("SIGINT"));
        },
      ],
    });
    await sent;
    context.check(
      "after Ctrl-C",
      [end.code, end.stderr.includes("Kubernetes removes the namespace")],
      [130, true],
    );
    const other = await hybridVerify(context, {
      isWithoutKeys: true,
      changes: {
        "hybrid:nodes": [{ ...stackNodes[0], name: "other" }],
        "hybrid:sites": { home: null },
      },
    });
    context.check(
      "with the nodes of another stack",
      other.stderr.includes("got one with the nodes") ? other.code : other.output,
      2,
    );
  },
);

const network = scenario(
  "network faults",
  "a cut link, a small MTU, lost segments, Services and DNS",
  async (context) => {
    const home = nodeOf(context, "home-0");
    await context.step("no packets between the sites", () =>
      dropping(home, { prerouting: `iifname eth0 ${betweenPods}` }, () =>
        expectReport(context, { args: only("network", "services", "policy") }, 1, {
          ...onBothNodes(
            "problem network",
            /^no connection to .*KubeSpan is down between the sites/,
          ),
          "unknown policy home-0": /unreachable also without a policy/,
        }),
      ),
    );
    await context.step("ten bytes too few; no Services for the host; no upstream name server", () =>
      dropping(home, { prerouting: `${betweenPods} ip length > 1360`, output: toService }, () =>
        expectReport(
          context,
          {
            args: only("network", "services", "dns"),
            changes: { "hybrid:certificates": { acme: { directory: "https://unknown.test/" } } },
          },
          1,
          {
            ...onBothNodes(
              "problem network",
              /those of 1370 bytes do not .*lower hybrid:sites.home.underlayMtuBytes/,
            ),
            "problem services home-0": /but host processes do not.*cilium#48420/,
            ...onBothNodes("problem dns", /but not unknown.test.*name servers/),
          },
        ),
      ),
    );
    await context.step("large segments are lost; pods reach no Service", () =>
      dropping(
        home,
        {
          prerouting: `iifname pods ip daddr ${serviceCidr} th dport { 53, 80 }`,
          forward: "tcp sport 8080 ip length > 1000",
        },
        () =>
          expectReport(context, { args: only("network", "services", "dns") }, 1, {
            ...onBothNodes("problem network", /download of 256 KiB stalls/),
            "problem services home-0": /a pod does not reach a ClusterIP/,
            "problem dns home-0": /name of a Service.*CoreDNS/,
          }),
      ),
    );
  },
);

const policies = scenario(
  "policy faults",
  "a controller that runs but allows everything",
  async (context) => {
    const { nodes } = context.stage;
    for (const node of nodes) await node.run("iptables", "-D", ...queueRule);
    await expectReport(
      context,
      { args: only("policy") },
      1,
      onBothNodes("problem policy", /a policy denies is accepted/),
    );
    for (const node of nodes) await node.run("iptables", "-A", ...queueRule);
  },
);

const volumes = scenario(
  "volume faults",
  "a class without its driver, and a missing class",
  async (context) => {
    const { stage } = context;
    await stage.kubectl("delete", "storageclass", "proxmox", "local-path");
    await stage.client.apply(storageClass("proxmox", "csi.proxmox.sinextra.dev"), {
      manager: "drill",
    });
    await expectReport(context, { args: [...only("volumes"), ...shortTimeout] }, 1, {
      "problem volumes proxmox":
        /gets no volume.*the provisioner csi.proxmox.sinextra.dev does not run/,
      "problem volumes local-path": /does not exist/,
    });
  },
);

const gateway = scenario(
  "gateway faults",
  "with a stand-in for Envoy: no controller, 503 on the same node, a firewall",
  async (context) => {
    const call = { args: [...only("gateway"), ...shortTimeout] };
    let failing = "";
    await createGateway(context);
    await context.step("no controller", async () => {
      const pattern = /ECONNREFUSED: no controller has accepted the route/;
      await expectReport(context, call, 1, { "problem gateway vps-0": pattern }, 2);
    });
    await startProxy(context, "vps-0", (node) => node === failing);
    const served = await context.step("healthy", () => expectReport(context, call, 0, {}));
    context.check(
      "backends",
      served.map(({ seen }) => seen),
      ["the same", "another"].map((which) => `serves a backend on ${which} node`),
    );
    failing = "vps-0";
    await context.step("Envoy does not reach its own node", () =>
      expectReport(context, call, 1, {
        "problem gateway vps-0": /on the same node, got status 503.*cilium#47591/,
      }),
    );
    failing = "";
    await context.step("port 80 is closed", () =>
      dropping(nodeOf(context, "vps-0"), { input: `ip saddr ${drillAddress} tcp dport 80` }, () =>
        expectReport(
          context,
          call,
          1,
          { "problem gateway vps-0": /got timeout; the node itself is served.*publishedPorts/ },
          2,
        ),
      ),
    );
  },
);

const registry = scenario(
  "registry faults",
  "with stand-ins for the caches: down, not on loopback, healthy, without their upstream",
  async (context) => {
    const call = { args: only("registry"), changes: { "hybrid:apps": [{ use: "registry" }] } };
    let hasUpstream = true;
    await context.step("no cache", () =>
      expectReport(context, call, 1, onBothNodes("problem registry", /the cache does not run/)),
    );
    await startCaches(context, () => hasUpstream);
    await openLoopback(context, "vps-0");
    await context.step("one node has no node ports on loopback", () =>
      expectReport(context, call, 1, {
        "problem registry home-0": /on the loopback address.*cilium#48420/,
      }),
    );
    await openLoopback(context, "home-0");
    const served = await context.step("healthy", () => expectReport(context, call, 0, {}));
    context.check(
      "nodes with a manifest",
      served.map(({ subject, seen }) => (seen.endsWith("serve a manifest") ? subject : seen)),
      ["vps-0", "home-0"],
    );
    hasUpstream = false;
    await context.step("no upstream", () =>
      expectReport(context, call, 1, onBothNodes("problem registry", /serves no manifest.*404/)),
    );
  },
);

const vault = scenario(
  "vault faults",
  "with a stand-in for External Secrets: no operator, sealed, healthy",
  async (context) => {
    const call = { args: [...only("vault"), "--timeout", "15"] };
    let isSealed = true;
    await createStores(context);
    await expectReport(context, call, 1, {
      "problem vault hybrid.verify": /External Secrets does not run/,
    });
    void runOperator(context, () => isSealed);
    await expectReport(context, call, 1, {
      "problem vault hybrid.verify": /cannot be written: Vault is sealed/,
    });
    isSealed = false;
    await expectReport(context, { args: only("vault") }, 0, {});
  },
);

/** The last one: a node loses its image. */
const nodes = scenario(
  "node faults",
  "a node without the image, one that is off, and one that has not joined",
  async (context) => {
    await context.stage.client.apply(
      { apiVersion: "v1", kind: "Node", metadata: { name: "home-1" } },
      { manager: "drill" },
    );
    await nodeOf(context, "home-0").run("ctr", "--namespace", "k8s.io", "images", "remove", image);
    const changes = {
      "hybrid:nodes": [...stackNodes, homeNode("home-1", 1), homeNode("home-2", 2)],
    };
    await expectReport(context, { args: [...only("pods", "dns"), ...shortTimeout], changes }, 1, {
      "problem pods home-0": /starts no pod.*does not reach Docker Hub/,
      "problem pods home-1": /^is not ready/,
      "problem pods home-2": /^is not a node of the cluster/,
      ...Object.fromEntries([0, 1, 2].map((index) => [`unknown dns home-${index}`, /no pod runs/])),
    });
  },
);

export const drills = [
  healthy,
  interrupted,
  network,
  policies,
  volumes,
  gateway,
  registry,
  vault,
  nameServers,
  delegation,
  https,
  login,
  kubeSpan,
  tunnelMetrics,
  nodes,
];
