import { privateRanges } from "../../../base/specialNetworks";
import { nameList } from "../../engine/nameList";
import { parse } from "yaml";
import { reach } from "../../read/addresses";
import { resourceRule } from "../../engine/rule";
import { coreSetting } from "../../engine/siteSetting";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { checkEach, known } from "../../engine/unknown";
import { elementReaders, isRecord, toText, valueAt } from "../../../base/values";
import { isProgramResource } from "../../read/ancestry";

/** API servers in a kubeconfig; none in any other text. */
function serversIn(kubeconfig: unknown): readonly string[] {
  if (typeof kubeconfig !== "string" || !kubeconfig.includes("clusters")) return [];
  let value: unknown;
  try {
    value = parse(kubeconfig);
  } catch {
    return [];
  }
  if (!isRecord(value)) return [];
  return elementReaders(value["clusters"]).map((read) =>
    String(valueAt(read(), "cluster", "server")),
  );
}

const hostOf = (server: string): string =>
  URL.canParse(server) ? new URL(server).hostname : server;

/** Machines of the lab have other addresses in 127.0.0.0/8. */
const isLoopback = (host: string): boolean => /^(?:localhost|127\.0\.0\.\d+)$/.test(host);

/** The address of KubePrism works on a node only, and one of the other site only while that site is online. */
export const kubeconfigLeadsToVps = resourceRule(
  {
    name: "kubeconfig-leads-to-vps",
    description: "Kubeconfigs use the address of a control plane at the core site.",
    severity: "high",
    noAdmissionPolicy: "A kubeconfig is not a Kubernetes object.",
    remediationSteps:
      "use a control plane of the core site as the endpoint, and list it first in `hybrid:nodes`.",
    thresholds: {
      coreSite: coreSetting,
      privateCidrs: nameList("IPv4 ranges that are not public.", ...privateRanges),
    },
  },
  (resource, { coreSite, privateCidrs }, report) => {
    const { type, name, props } = resource;
    const check = (subject: string, what: string, host: string): void => {
      const actual = `${what} ${host}`;
      if (coreSite === "vps") {
        const isWrong = host === "localhost" || reach(host, privateCidrs) === "private";
        if (isWrong) report({ subject, actual, expected: "a public address of a VPS" });
        return;
      }
      // An owner's provider may lead to another cluster.
      const isOwn = type === resourceType.kubeconfig || isProgramResource(resource);
      const isWrong = isLoopback(host) || (isOwn && reach(host, privateCidrs) === "public");
      if (isWrong) report({ subject, actual, expected: "the address of a control plane at home" });
    };
    if (type === resourceType.kubeconfig) {
      const subject = `kubeconfig '${name}'`;
      checkEach(["node", "endpoint"], (key) => {
        const value: unknown = props[key];
        if (value !== undefined) check(subject, "is fetched from", toText(value));
      });
    }
    if (type === resourceType.kubernetesProvider) {
      const read = (): unknown => props["kubeconfig"];
      // No first preview knows the program's own kubeconfig. The update checks it.
      const kubeconfig = isProgramResource(resource) ? known(read)?.value : read();
      for (const server of serversIn(kubeconfig)) {
        check(`provider '${name}'`, "leads to", hostOf(server));
      }
    }
  },
);
