import { type Json, type JsonObject, objectAt, objectsAt } from "../../../base/json";
import type { ConfigMap } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { toStrings } from "../../../base/values";
import { aboutApp } from "../../apps/deployed/changes";
import { formatValue } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import { appClient, appLoginsOf } from "./clients";
import { groupsOf } from "./groups";
import { issuerOf } from "./provider";
import type { LoginSettings, Person } from "./schema";

/** Where a state has the issuer of a client: in which resources, and after which key. */
const places: readonly { readonly urn: RegExp; readonly key: string; readonly client?: string }[] =
  [
    { urn: /:App\$.*:(Deployment|Service)::/, key: "OIDC_ISSUER" },
    { urn: /:App\$.*:ConfigMap::.*\/login-app-/, key: "issuerURL" },
    { urn: /:ConfigurationApply::/, key: "oidc-issuer-url", client: "kubectl" },
    { urn: /:VaultLogin\$.*:ConfigMap::/, key: "oidc_discovery_url", client: "vault" },
    { urn: /:feature:harbor\$.*:Release::/, key: "oidc_endpoint", client: "harbor" },
  ];

/** The issuers of the deployed clients. The JSON of a resource can contain JSON or YAML as a text. */
const deployedIssuers = (resources: JsonObject) =>
  places.flatMap(({ urn: pattern, key, client }) =>
    Object.keys(resources)
      .filter((urn) => pattern.test(urn))
      .flatMap((urn) => {
        const outputs: KubernetesObject = objectAt(resources, urn, "outputs");
        const value = new RegExp(String.raw`\b${key}(?:","value)?[\\": ]+(https://[^\\"\s]+)`);
        const issuer = value.exec(JSON.stringify(outputs))?.[1];
        const app = outputs.metadata?.namespace ?? "";
        return issuer === undefined ? [] : { issuer, client: client ?? `app-${app}` };
      }),
  );

/** Warns of another issuer: clients identify a person by it. */
function changedIssuer(own: LoginSettings, resources: JsonObject): readonly string[] {
  const deployed = deployedIssuers(resources);
  const changed = deployed.filter(({ client, issuer }) => issuer !== issuerOf(own, client));
  const [first] = changed;
  // The owner's `env` can give one application another issuer.
  if (first === undefined || changed.length < deployed.length) return [];
  const path = own.provider === undefined ? "login.hostname" : "login.provider.issuer";
  const clients = [...new Set(changed.map(({ client }) => client.replace(/^app-/, "")))];
  const passkeys =
    own.provider === undefined
      ? " Every passkey stops working, because it belongs to the old host name. A person without another factor then needs 'hybrid login reset-factor <username>'."
      : "";
  return [
    `hybrid:${path}: changes the issuer from ${formatValue(first.issuer)} to ${formatValue(issuerOf(own, first.client))}. These may then give each person a new, empty account, or refuse the login: ${clients.join(", ")}.${passkeys} To keep the accounts, undo the change`,
  ];
}

/** Warns of an address that the deployed blueprint gives to another user name. */
function movedAddresses({ people }: LoginSettings, resources: JsonObject): readonly string[] {
  const urn = Object.keys(resources).find((candidate) =>
    /:ConfigMap::.*\/authentik-blueprint$/.test(candidate),
  );
  const files: ConfigMap = objectAt(resources, urn ?? "", "outputs");
  const blueprint = files.data?.["blueprint.yaml"] ?? "";
  const deployed = [...blueprint.matchAll(/\{"username": "([^"]+)"\}.*, "email": "([^"]+)"/g)];
  return people.flatMap(({ username, email }, index) => {
    const former = deployed.find((entry) => entry[2]?.toLowerCase() === email.toLowerCase())?.[1];
    if (former === undefined || former === username) return [];
    return `hybrid:login.people[${index}].email: ${formatValue(email)} moves from ${formatValue(former)} to ${formatValue(username)}, which is another account. An application that knows the address can refuse ${username}, as Harbor does, or open the account of ${former}. Fix: keep the user name, or see docs/features/login.md#change-a-user-name`;
  });
}

/** Names the groups and the people that the proxy of an application no longer admits. */
function lostAccess(
  own: LoginSettings,
  core: CoreSettings,
  resources: JsonObject,
): readonly string[] {
  return appLoginsOf(core).flatMap((wanted) => {
    const { app, path } = wanted;
    const urn = Object.keys(resources).find(
      (candidate) => candidate.includes(":ConfigMap::") && candidate.endsWith(`/login-app-${app}`),
    );
    const files: ConfigMap = objectAt(resources, urn ?? "", "outputs");
    const [provider] = objectsAt(
      JSON.parse(files.data?.["config.yaml"] ?? "{}") as Json,
      "providers",
    );
    const before = toStrings(provider?.["allowedGroups"]);
    const { groups } = appClient(wanted, own, core);
    const lost = before.filter((group) => !groups.includes(group));
    if (lost.length === 0) return [];
    const isIn = (person: Person, some: readonly string[]): boolean =>
      groupsOf(person, own).some((group) => some.includes(group));
    const people = own.people.filter((person) => isIn(person, lost) && !isIn(person, groups));
    const names =
      people.length > 0 ? ` (${people.map(({ username }) => username).join(", ")})` : "";
    return `${aboutApp(app)} no longer admits the group ${lost.join(", ")}${names}. To keep that access, set 'login: {groups: [${[...groups, ...lost].join(", ")}]}' at hybrid:${path}.`;
  });
}

export const loginConsequences = (
  own: LoginSettings,
  core: CoreSettings,
  resources: JsonObject,
): readonly string[] => [
  ...changedIssuer(own, resources),
  ...movedAddresses(own, resources),
  ...lostAccess(own, core, resources),
];
