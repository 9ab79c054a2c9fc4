import { certificatesIn } from "../../../config/model/network/trustedRoots";
import { duplicates } from "../../../base/lists";
import { rootProblems as fileProblems } from "../../../config/checks/common/certificateAuthority";
import { contains } from "../../../base/cidr";
import {
  editFix,
  entryEditFix,
  placeholder,
  removalFix,
  settingFix,
} from "../../../config/problems/fix";
import { isAddress } from "../../../config/model/cluster/hostnames";
import { topologyOf } from "../../../config/model/nodes/topology";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import { loopbackNetworks, privateNetworks, unusableNetworks } from "../../../base/specialNetworks";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { clashes } from "./clashes";
import { appLoginsOf, type LoginOfApp } from "./clients";
import { groupsInJson } from "./groupsInJson";
import { kubectlProblems } from "./kubernetesCheck";
import { oidcProblems } from "./oidcCheck";
import { clientPlaceholder, discoveryOf, endpointsOf, isAuthentik } from "./provider";
import type { LoginSettings } from "./schema";

type Own = ValidParts<LoginSettings>;
type Core = ValidParts<CoreSettings>;

const issuerPath = "login.provider.issuer";

/** Why an API server cannot reach a host. It uses the network and the resolver of its node. */
function obstacleTo(host: string, core: Core): string | undefined {
  const isIn = (...cidrs: readonly (string | undefined)[]): boolean =>
    isAddress(host) && cidrs.some((cidr) => cidr !== undefined && contains(cidr, host));
  const cidrsOf = (networks: readonly { readonly cidr: string }[]): readonly string[] =>
    networks.map(({ cidr }) => cidr);
  if (
    /(^|\.)localhost$|^\[::1\]$/.test(host) ||
    isIn(...cidrsOf([...loopbackNetworks, ...unusableNetworks]))
  ) {
    return "it is local to each machine";
  }
  if (
    /\.svc(\.|$)|\.cluster\.local$/.test(host) ||
    isIn(core.network?.podCidr, core.network?.serviceCidr)
  ) {
    return "only pods can use it";
  }
  if (!topologyOf(core).api.some((node) => node.site === "vps")) return undefined;
  const isHomeApp = (core.apps ?? []).some(
    (app) => app?.access === "home" && [app.hostname].flat().includes(host),
  );
  const isLanName = /^[^.:]+$|\.(lan|local|home|internal|home\.arpa|fritz\.box)$/.test(host);
  return isHomeApp || isLanName || isIn(...cidrsOf(privateNetworks))
    ? "they run on a VPS, and it is in a private network"
    : undefined;
}

/** The issuer that the owner means, if the text is a known other form of it. */
function meantIssuer(text: string): string {
  const issuer = text.replace(/\.well-known\/openid-configuration$/, "");
  const ofAuthentik = /^(.+\/application\/o)(\/[^/]*\/?)?$/.exec(issuer)?.[1];
  if (ofAuthentik !== undefined) return `${ofAuthentik}/${clientPlaceholder}/`;
  const isKeycloak = /\/realms\/[^/]+\/$/.test(issuer);
  return isKeycloak || issuer !== text ? issuer.replace(/\/$/, "") : issuer;
}

function providerProblems({ provider }: Own, core: Core): readonly Problem[] {
  const { issuer, endpoints } = provider ?? {};
  if (issuer === undefined) return [];
  const got = `got ${formatValue(issuer)}`;
  const url = URL.parse(issuer);
  const anyIssuer = settingFix(issuerPath, placeholder("public https:// URL of the issuer"));
  if (url?.protocol !== "https:" || /[\s?#@]/.test(issuer)) {
    const message = `expected an https:// URL without query and credentials, ${got}`;
    return [{ path: issuerPath, message, ...anyIssuer }];
  }
  const meant = meantIssuer(issuer);
  if (meant !== issuer) {
    const form = isAuthentik(meant)
      ? `with ${clientPlaceholder} for the slug`
      : "as tokens name it";
    const message = `expected the issuer ${form}, ${got}`;
    return [{ path: issuerPath, message, ...settingFix(issuerPath, meant) }];
  }
  const obstacle = obstacleTo(url.hostname, core);
  if (obstacle !== undefined) {
    const message = `expected an address that the API servers reach, ${got}; ${obstacle}`;
    return [{ path: issuerPath, message, ...anyIssuer }];
  }
  if (endpoints !== undefined || endpointsOf(issuer) !== undefined) return [];
  return [
    {
      path: "login.provider.endpoints",
      message: "is missing, expected it for a provider other than Keycloak and Authentik",
      cause: "missing",
      ...editFix(
        `add 'endpoints' with authorization, token, userinfo and jwks of ${discoveryOf(issuer)}`,
      ),
    },
  ];
}

function rootProblems({ provider }: Own): readonly Problem[] {
  const { ca, caFile } = provider ?? {};
  if (ca === undefined) return [];
  const roots = certificatesIn(ca);
  // `ca` also takes the certificate of the server itself.
  if (caFile !== undefined || roots.length === 0) return fileProblems("login.provider", ca, caFile);
  const number = roots.indexOf(undefined) + 1;
  if (number === 0) return [];
  const path = "login.provider.ca";
  const message = `expected certificates in PEM, got a text whose certificate ${number} is corrupted`;
  return [{ path, message, ...settingFix(path, placeholder("root certificates in PEM")) }];
}

const unused = (path: string, reason: string): Problem => ({
  path,
  message: `has no effect ${reason}`,
  ...removalFix(path),
});

function sectionProblems(own: Own, core: Core): readonly Problem[] {
  const { hostname, provider, people = [], adminGroup, userGroup } = own;
  const problems: Problem[] = [];
  if (provider !== undefined) {
    const reason = "beside 'provider', which takes the place of Authentik";
    if (hostname !== undefined) problems.push(unused("login.hostname", reason));
    if (people.length > 0) problems.push(unused("login.people", reason));
    if (own.secondFactor !== undefined) problems.push(unused("login.secondFactor", reason));
  } else if (hostname === undefined) {
    const [first] = appLoginsOf(core);
    problems.push({
      path: "login.hostname",
      message: `is missing, expected the host name of Authentik, or 'provider'${first ? `, because of hybrid:${first.path}.login` : ""}`,
      cause: "missing",
      ...settingFix("login.hostname", placeholder("host name")),
    });
  }
  if (adminGroup !== undefined && adminGroup === userGroup) {
    const message = `expected another group than that of the administrators, got ${formatValue(userGroup)}`;
    const path = "login.userGroup";
    problems.push({ path, message, ...settingFix(path, placeholder("group name")) });
  }
  for (const key of ["username", "email"] as const) {
    const values = people.flatMap((person, index) => {
      const value = person?.[key]?.toLowerCase();
      return value === undefined ? [] : [{ value, path: `login.people[${index}].${key}` }];
    });
    for (const [{ value, path }, earlier] of duplicates(values, (entry) => entry.value)) {
      const message = `expected another ${key}, got ${formatValue(value)}, which hybrid:${earlier.path} has too`;
      problems.push({ path, message, ...settingFix(path, placeholder(`another ${key}`)) });
    }
  }
  return problems;
}

/** The Gateway sends the paths of `routes` to other ports than that of the proxy. */
function bypasses({ entry, path, open = [] }: LoginOfApp): readonly Problem[] {
  return Object.keys(entry.routes ?? {})
    .map((route) => `${route.replace(/\/$/, "")}/*`)
    .filter(
      (paths) =>
        !open.some((pattern) => pattern.endsWith("*") && paths.startsWith(pattern.slice(0, -1))),
    )
    .map((paths) => ({
      path: `${path}.routes`,
      message: `expected paths that need no login, got ${formatValue(paths)}, which would bypass the proxy`,
      ...entryEditFix(`remove the path, or list '${paths}' in 'login.open' at hybrid:${path}`),
    }));
}

function appProblems(appLogin: LoginOfApp, own: Own, core: Core): readonly Problem[] {
  const { path, mode, hostnames } = appLogin;
  const otherKeys = mode === "oidc" ? (["open"] as const) : (["redirects", "scopes"] as const);
  const problems = otherKeys
    .filter((key) => appLogin[key] !== undefined)
    .map((key) => unused(`${path}.login.${key}`, `with 'mode: ${mode}'`));
  problems.push(...(mode === "proxy" ? bypasses(appLogin) : oidcProblems(appLogin, own, core)));
  if (hostnames.length === 0) {
    problems.push({
      path: `${path}.hostname`,
      message: "is missing, expected the host name to which the login returns",
      cause: "missing",
      ...settingFix(`${path}.hostname`, placeholder("host name")),
    });
  }
  return problems;
}

export const checkLogin = (own: Own, core: Core): readonly Problem[] => [
  ...sectionProblems(own, core),
  ...clashes(own, core),
  ...providerProblems(own, core),
  ...rootProblems(own),
  ...kubectlProblems(own, core),
  ...groupsInJson(own, core),
  ...appLoginsOf(core).flatMap((appLogin) => appProblems(appLogin, own, core)),
];
