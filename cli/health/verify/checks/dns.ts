import { isIP } from "node:net";
import { acmeDirectoryOf } from "../../../../components/hybridCluster/services/clusterIssuer";
import { ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { failed } from "../diagnosis";
import { onEachNode, type Probe } from "../probes";

const noCoreDns = {
  cause: "CoreDNS does not run, or this node does not reach the nodes of its pods",
  fix: "kubectl --namespace kube-system get pods --selector k8s-app=kube-dns --output wide",
};

const noUpstream = ({ node, nodeAddress }: Probe) => ({
  cause: `the name servers of the nodes that run CoreDNS do not answer${node.site === "home" ? ", such as hybrid:sites.home.nameservers" : ""}`,
  fix: `talosctl --nodes ${nodeAddress} get dnsupstream`,
});

const lookUp = (name: string): readonly string[] => ["nslookup", "-type=a", `${name}.`];

/** The addresses in an answer. Those before the first name are the server's. */
const addressesIn = (output = ""): readonly string[] =>
  [...output.matchAll(/Name: \S+ Address: ([\d.]+)/g)].map(([, address = ""]) => address);

/** The outside name is that of the certificate authority: every stack needs it, also one without the internet. */
export const dns: ClusterCheck = {
  title: "resolving names",
  run: async ({ sandbox, settings, probes }) => {
    const { hostname } = new URL(acmeDirectoryOf(settings.certificates));
    const outside = isIP(hostname) === 0 && !hostname.startsWith("[") ? [hostname] : [];
    return onEachNode(await probes(), async (probe) => {
      const { node, pod, serviceAddress } = probe;
      const names = [`${pod}.${sandbox.name}.svc.cluster.local`, ...outside];
      const [service, ...others] = await sandbox.exec(pod, names.map(lookUp));
      if (!addressesIn(service?.output).includes(serviceAddress)) {
        return [failed(node.name, "pods do not resolve the name of a Service", noCoreDns)];
      }
      if (others.some(({ output }) => addressesIn(output).length === 0)) {
        return [failed(node.name, `pods resolve Services, but not ${hostname}`, noUpstream(probe))];
      }
      return [ok(node.name, `pods resolve ${["Services", ...outside].join(" and ")}`)];
    });
  },
};
