import { appsIn } from "../../apps/model/resolved";
import { authorityOf } from "../../../config/names/clusterIssuer";
import { type AppExtension, keepAnnotation, type Plan } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { ciliumPolicy, type EgressRule } from "../../../base/kubernetes/ciliumPolicy";
import { dns, ownNameRules, publicAddresses, tcp } from "../../../config/names/networkRules";
import type { App } from "../../apps/model/apps";
import { rootsFor } from "../../../config/model/cluster/hostnames";
import { entryOf } from "../../apps/model/readyMadeSettings";
import { hasSite, isUntainted } from "../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../config/sections/settings";
import { runnerObjects, tokenSecret } from "./runner";
import { containerSizes } from "./runnerConfig";
import { guards, nodePatch } from "./sandbox";
import { type CiKeys, type GitlabCi, jobsNamespace, runnerNamespace } from "./schema";

type CiApp = App & CiKeys;

/** The application that has the runner. */
export const runnerAppOf = (core: Pick<CoreSettings, "apps">): CiApp | undefined =>
  appsIn<CiKeys>(core).find(({ runner }) => runner === true);

/** Gives GitLab the token that it registers. */
export function connectApp(app: CiApp, _: GitlabCi, core: CoreSettings): AppExtension | undefined {
  if (app.runner !== true) return undefined;
  const ci = entryOf(core.apps.find(({ name }) => name === app.name))?.ci;
  return ci && { secrets: { [ci.tokenVariable]: tokenSecret } };
}

/** A LAN can have public addresses. */
const internet = (core: CoreSettings): EgressRule => ({
  toCIDRSet: publicAddresses.toCIDRSet.map(({ cidr, except }) => ({
    cidr,
    except: [...new Set([...except, ...(hasSite(core, "home") ? [core.sites.home.lanCidr] : [])])],
  })),
});

/** The internet and the cluster's host names. No pod accepts a connection, so jobs do not reach each other. */
const networkPolicy = (
  namespace: string,
  core: CoreSettings,
  more: readonly EgressRule[] = [],
): PlannedObject =>
  ciliumPolicy({
    // A job can outlast its runner, and the namespace stays.
    metadata: { name: namespace, namespace, annotations: keepAnnotation },
    spec: {
      endpointSelector: {},
      // An empty rule allows nothing.
      ingress: [{}],
      egress: [dns, internet(core), ...ownNameRules(core.gateway.proxy?.address), ...more],
      // Spam would have the addresses of the owner.
      egressDeny: [{ toEntities: ["world"], toPorts: [tcp(25)] }],
    },
  });

const standard = (level: string) => ({ "pod-security.kubernetes.io/enforce": level });

function planRunner(own: GitlabCi, core: CoreSettings, { hostnames, site }: CiApp): Plan {
  const url = `https://${hostnames[0]}`;
  const { build, helper } = containerSizes(own);
  const size = {
    requestMiB: build.requestMiB + helper.requestMiB,
    limitMiB: build.limitMiB + helper.limitMiB,
  };
  const nodes = core.nodes.filter((node) => node.site === site && isUntainted(node));
  return {
    namespaces: [runnerNamespace, jobsNamespace],
    namespaceLabels: {
      [runnerNamespace]: standard("restricted"),
      [jobsNamespace]: standard("baseline"),
    },
    prerequisites: [
      ...guards,
      networkPolicy(jobsNamespace, core),
      networkPolicy(runnerNamespace, core, [
        { toEntities: ["kube-apiserver"], toPorts: [tcp(6443)] },
      ]),
    ],
    objects: runnerObjects(own, { url, site }, rootsFor(url, core)),
    operatorPods: [{ name: "jobs of GitLab", placement: site, site, size, replicas: own.jobs }],
    talosPatches: Object.fromEntries(nodes.map(({ role }) => [role, [nodePatch]])),
  };
}

export function planGitlabCi(own: GitlabCi, core: CoreSettings): Plan {
  const app = runnerAppOf(core);
  const registryHosts = appsIn<CiKeys>(core).flatMap(({ registry, hostnames }) =>
    registry === true ? hostnames.slice(0, 1) : [],
  );
  const isUsed = app !== undefined || registryHosts.length > 0;
  const isUntrusted =
    core.gateway.proxy === undefined && authorityOf(core.certificates) === "staging";
  return {
    ...(app?.hostnames[0] !== undefined && planRunner(own, core, app)),
    registryHosts,
    summary: [
      ...(app ? [`the runner of ${app.name} runs up to ${own.jobs} jobs at a time`] : []),
      ...registryHosts.map((host) => `images are ${host}/<group>/<project>`),
      ...(isUsed && isUntrusted
        ? [
            "No job or pull works yet: clients reject staging certificates. Set 'environment: production' in hybrid:certificates",
          ]
        : []),
    ],
    ...(isUsed && {
      kept: "GitLab keeps its images, and lists the runner as offline until you delete it.",
    }),
  };
}
