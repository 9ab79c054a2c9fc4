import { unreachableServer } from "../../../config/checks/common/unreachableServer";
import { checkSite } from "../../plans/siteCheck";
import {
  editFix,
  placeholder,
  removalFix,
  settingFix,
  textFix,
} from "../../../config/problems/fix";
import { covers, terminatesTls } from "../../../config/model/network/gatewayListeners";
import { sum } from "../../../base/sum";
import { topologyOf } from "../../../config/model/nodes/topology";
import { managedZones } from "../../../config/model/dns/managedZones";
import { isWithin } from "../../../config/sections/values/dnsNames";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings, NodeSettings } from "../../../config/sections/settings";
import { serverTypes } from "../../../config/sections/values/serverTypes";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { textOrEmpty, valueAt } from "../../../base/values";
import { minorDistance } from "../../../base/versions";
import { accessProblems, branchProblems } from "../gitops/check";
import { groupClash } from "../login/clashes";
import { gitlabGroupOf } from "./gitlab";
import type { Tenants, TenantSettings } from "./schema";

/** MutatingAdmissionPolicy is stable from this version on. */
const oldestKubernetes = "v1.36.0";

type Core = ValidParts<CoreSettings>;
type Entry = ValidParts<TenantSettings> & { readonly path: string };

const problem = (path: string, message: string, edit: string): Problem => ({
  path,
  message,
  ...editFix(edit),
});

function nameProblems(entries: readonly Entry[]): readonly Problem[] {
  const seen = new Set<string>();
  return entries.flatMap(({ path, name }) => {
    if (name === undefined) return [];
    const isRepeated = seen.has(name);
    seen.add(name);
    const message = `expected each name once, got ${formatValue(name)} twice`;
    return isRepeated ? [problem(`${path}.name`, message, "choose another name")] : [];
  });
}

/** The Gateway has too few listeners for this comparison of all pairs to be slow. */
function overlaps(entries: readonly Entry[]): readonly Problem[] {
  const listeners = entries.flatMap(({ path: tenant, domain, hostnames = [] }) => [
    ...(domain === undefined ? [] : [{ tenant, path: `${tenant}.domain`, name: `*.${domain}` }]),
    ...hostnames.flatMap((name, index) =>
      name === undefined ? [] : [{ tenant, path: `${tenant}.hostnames[${index}]`, name }],
    ),
  ]);
  return listeners.flatMap(({ tenant, path, name }, index) => {
    const rival = listeners.find((listener, at) =>
      listener.name === name
        ? at < index
        : listener.tenant !== tenant && covers(listener.name, name),
    );
    if (rival === undefined) return [];
    const message = `expected host names of one tenant only, got ${formatValue(name)}, which hybrid:${rival.path} has too`;
    return [problem(path, message, `change hybrid:${path}`)];
  });
}

function domainProblems({ path, domain }: Entry, { dns = {}, gateway }: Core): readonly Problem[] {
  if (domain === undefined || !terminatesTls(gateway as CoreSettings["gateway"] | undefined))
    return [];
  if (managedZones(dns).some((zone) => isWithin(domain, zone))) return [];
  const message = `expected a name within a zone of hybrid:dns, got ${formatValue(domain)}; a wildcard certificate needs the zone`;
  return [
    problem(
      `${path}.domain`,
      message,
      `replace it by single names, such as hostnames: [${domain}]`,
    ),
  ];
}

const otherForges = /^https:\/\/(www\.)?(github\.com|bitbucket\.org|codeberg\.org|gitea\.com)$/;

function gitlabProblems(
  { path, gitlab, gitlabAgentServer, site }: Entry,
  core: Core,
): readonly Problem[] {
  if (gitlab === undefined) {
    const unused = `${path}.gitlabAgentServer`;
    if (gitlabAgentServer === undefined) return [];
    return [{ path: unused, message: "has no effect without gitlab", ...removalFix(unused) }];
  }
  const group = gitlabGroupOf(gitlab);
  if (group !== undefined && otherForges.test(group.origin)) {
    const message = `expected a group of GitLab, got ${formatValue(gitlab)}; no agent can connect there`;
    const edit =
      "replace it by 'git: {url: <repository>}', which Flux applies (docs/features/tenants.md)";
    return [{ ...problem(`${path}.gitlab`, message, edit), isWarning: true }];
  }
  if (group !== undefined) {
    const key = gitlabAgentServer === undefined ? "gitlab" : "gitlabAgentServer";
    const host = URL.parse(gitlabAgentServer ?? gitlab)?.hostname;
    const agent = { name: "the agent", site: site ?? topologyOf(core).bulkSite };
    return unreachableServer(`${path}.${key}`, host, core, agent);
  }
  const got = /[@?]|^gl\w+-/.test(gitlab) ? "another text (not shown)" : formatValue(gitlab);
  const message = `expected 'https://gitlab.example.org/peers/alice', or 'peers/alice' on gitlab.com, got ${got}`;
  return [problem(`${path}.gitlab`, message, "use the address of the group's page")];
}

function gitProblems({ path, git }: Entry, enabled: readonly string[]): readonly Problem[] {
  if (git === undefined) return [];
  if (enabled.includes("gitops")) {
    return [...accessProblems(git, `${path}.git`), ...branchProblems(git.branch, `${path}.git`)];
  }
  const message = "needs Flux, which hybrid:gitops installs";
  return [
    problem(
      `${path}.git`,
      message,
      "add hybrid:gitops with a repository of your own (docs/features/gitops.md)",
    ),
  ];
}

/** The name of a tenant is its group, and can be one of the two groups of the login. */
function groupProblems({ path, name, group }: Entry, login: unknown): readonly Problem[] {
  if (login === undefined || group !== undefined || name === undefined) return [];
  const isNamedLike = (key: string, fallback: string): boolean =>
    name === (textOrEmpty(valueAt(login, key)).trim() || fallback);
  const isAdmins = isNamedLike("adminGroup", "admins");
  if (!isAdmins && !isNamedLike("userGroup", "users")) return [];
  const effect = isAdmins
    ? "each person of this tenant administers the whole cluster"
    : "all users of hybrid:login can use kubectl in this tenant";
  const message = `is missing, so it is ${formatValue(name)}: ${effect}`;
  const edit = `add 'group' at hybrid:${path}: another group, or ${name} to confirm it`;
  return [{ ...problem(`${path}.group`, message, edit), isWarning: true }];
}

/** Authentik gets the group of a tenant for its client `kubectl`. */
function reservedGroup({ path, name, group = name }: Entry, login: unknown): readonly Problem[] {
  const hasAuthentik = valueAt(login, "hostname") !== undefined;
  if (!hasAuthentik || valueAt(login, "kubectl", "enabled") === false) return [];
  return groupClash(`${path}.group`, group, textOrEmpty(valueAt(login, "adminGroup")).trim());
}

/** Infinite for a node of unknown size. */
function memoryGiBOf(node: ValidParts<NodeSettings> | undefined): number {
  if (node?.site === "home") return (node.memoryMiB ?? Infinity) / 1_024;
  if (node?.site !== "vps" || node.serverType === undefined) return Infinity;
  return serverTypes[node.serverType].memoryGiB;
}

/** A quota above the memory of all nodes limits nothing. It is often meant as MiB. */
function memoryProblems({ path, memoryGiB = 0 }: Entry, { nodes = [] }: Core): readonly Problem[] {
  const totalGiB = Math.floor(sum(nodes.map(memoryGiBOf)));
  if (nodes.length === 0 || memoryGiB <= totalGiB) return [];
  const key = `${path}.memoryGiB`;
  const message = `expected at most the ${totalGiB} GiB of all nodes, got ${memoryGiB}; this quota limits nothing`;
  const value = memoryGiB >= 256 ? memoryGiB / 1_024 : placeholder("GiB that the tenant may use");
  return [{ path: key, message, ...settingFix(key, value), isWarning: true }];
}

function versionProblems({ cluster }: Core): readonly Problem[] {
  const version = cluster?.kubernetesVersion;
  if (version === undefined || minorDistance(oldestKubernetes, version) >= 0) return [];
  const message = `needs Kubernetes ${oldestKubernetes} or newer, got ${version}`;
  const fix = textFix(
    "upgrade Kubernetes before you add this section (docs/operate/operations.md#upgrade-talos-and-kubernetes)",
  );
  return [{ path: "tenants", message, ...fix }];
}

export function checkTenants(
  own: ValidParts<Tenants>,
  core: Core,
  enabled: readonly string[] = [],
  written: Readonly<Record<string, unknown>> = {},
): readonly Problem[] {
  const entries = own.flatMap((tenant, index) =>
    tenant ? [{ ...tenant, path: `tenants[${index}]` }] : [],
  );
  return [
    ...versionProblems(core),
    ...nameProblems(entries),
    ...overlaps(entries),
    ...entries.flatMap((entry) => [
      ...domainProblems(entry, core),
      ...checkSite(`${entry.path}.site`, entry.site, core),
      ...gitlabProblems(entry, core),
      ...gitProblems(entry, enabled),
      ...groupProblems(entry, written["login"]),
      ...reservedGroup(entry, written["login"]),
      ...memoryProblems(entry, core),
    ]),
  ];
}
