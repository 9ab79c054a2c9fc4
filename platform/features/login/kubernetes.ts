import { createHash } from "node:crypto";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import type { CoreSettings } from "../../../config/sections/settings";
import { type ClientRequest, type Login, loginFor, oidcPrefix as prefix } from "./requests";
import type { LoginSettings } from "./schema";

/* kubectl by person: the client, the flags of the API servers, and the roles of groups. */

export const kubectlClient = "kubectl";

type Grant = LoginSettings["kubectl"]["roles"][number];

const grantsOf = ({ adminGroup, kubectl }: LoginSettings): readonly Grant[] =>
  kubectl.enabled ? [{ group: adminGroup, role: "cluster-admin" }, ...kubectl.roles] : [];

export const kubectlRequest = (own: LoginSettings): ClientRequest | undefined =>
  own.kubectl.enabled
    ? {
        mode: "oidc",
        client: kubectlClient,
        title: "kubectl",
        isPublic: true,
        // kubelogin listens on the first of these ports that is free.
        redirectUris: ["http://localhost:8000", "http://localhost:18000"],
        // Otherwise the browser opens whenever a token expires.
        scopes: ["offline_access"],
        groups: grantsOf(own).map(({ group }) => group),
      }
    : undefined;

/** Talos keeps the public roots there, and those of each `TrustedRootsConfig`. */
const nodeRoots = "/etc/ssl/certs/ca-certificates.crt";
const mountedRoots = "/etc/oidc/ca.crt";

/** Flags need no reboot. A structured authentication file would, because it comes by `machine.files`. */
function apiServerPatches({ issuer, clientId, groupsClaim, roots }: Login): readonly object[] {
  const extraArgs = {
    "oidc-issuer-url": issuer,
    "oidc-client-id": clientId,
    // The API server rejects `email` unless the provider calls it verified.
    "oidc-username-claim": "preferred_username",
    "oidc-username-prefix": prefix,
    "oidc-groups-claim": groupsClaim,
    "oidc-groups-prefix": prefix,
  };
  if (roots === undefined) return [{ cluster: { apiServer: { extraArgs } } }];
  const apiServer = {
    extraArgs: { ...extraArgs, "oidc-ca-file": mountedRoots },
    // The API server reads the file only at its start, and another variable restarts it.
    env: { OIDC_ROOTS_SHA256: createHash("sha256").update(roots).digest("hex") },
    extraVolumes: [{ hostPath: nodeRoots, mountPath: mountedRoots, readonly: true }],
  };
  return [
    { apiVersion: "v1alpha1", kind: "TrustedRootsConfig", name: "login", certificates: roots },
    { cluster: { apiServer } },
  ];
}

/** One binding for each role, because the role of a binding cannot change. */
function bindings(
  kind: "ClusterRoleBinding" | "RoleBinding",
  grants: readonly Grant[],
): readonly PlannedObject[] {
  const apiGroup = "rbac.authorization.k8s.io";
  const groupsOf = (role: string): readonly string[] => [
    ...new Set(grants.filter((grant) => grant.role === role).map(({ group }) => group)),
  ];
  return [...new Set(grants.map(({ role }) => role))].map((role) =>
    kubernetesObject({
      apiVersion: `${apiGroup}/v1`,
      kind,
      metadata: { name: `login-${role}` },
      roleRef: { apiGroup, kind: "ClusterRole", name: role },
      subjects: groupsOf(role).map((group) => ({
        apiGroup,
        kind: "Group",
        name: prefix + group,
      })),
    }),
  );
}

/** The patches of a control plane. */
export const kubectlPatches = (own: LoginSettings, core: CoreSettings): readonly object[] =>
  own.kubectl.enabled ? apiServerPatches(loginFor(own, kubectlClient, core)) : [];

/** The roles in the whole cluster. */
export const kubectlBindings = (own: LoginSettings): readonly PlannedObject[] =>
  bindings(
    "ClusterRoleBinding",
    grantsOf(own).filter(({ apps }) => apps === undefined),
  );

/** The roles in the namespace of an application. */
export const appBindings = (own: LoginSettings, app: string): readonly PlannedObject[] =>
  bindings(
    "RoleBinding",
    grantsOf(own).filter(({ apps }) => apps?.includes(app)),
  );

/** The user of a kubeconfig, without a secret. Undefined if the API servers accept no login. */
export function kubeconfigUser(own: LoginSettings, core: CoreSettings): object | undefined {
  const request = kubectlRequest(own);
  if (request === undefined) return undefined;
  const { issuer, clientId, scopes, roots } = loginFor(own, kubectlClient, core);
  const extraScopes = new Set([...scopes, ...(request.scopes ?? [])]);
  extraScopes.delete("openid");
  const base64 = (text: string): string => Buffer.from(text).toString("base64");
  return {
    exec: {
      apiVersion: "client.authentication.k8s.io/v1",
      command: "kubectl-oidc_login",
      args: [
        "get-token",
        `--oidc-issuer-url=${issuer}`,
        `--oidc-client-id=${clientId}`,
        ...[...extraScopes].map((scope) => `--oidc-extra-scope=${scope}`),
        "--oidc-pkce-method=S256",
        ...(roots === undefined ? [] : [`--certificate-authority-data=${base64(roots)}`]),
      ],
      interactiveMode: "Never",
      installHint:
        "install kubelogin: 'kubectl krew install oidc-login', 'brew install kubelogin', or https://github.com/int128/kubelogin#setup",
    },
  };
}
