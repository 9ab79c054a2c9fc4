// @lazyImports
import { overridden } from "../../apps/model/featureKeys";
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { loginModeOf } from "../../apps/model/readyMadeSettings";
import { valueAt } from "../../../base/values";
import { postgres } from "../postgres";
import { extendApp } from "./apps";
import { authentik } from "./authentik/chart";
import { checkLogin } from "./check";
import { loginConsequences } from "./consequences";
import { planLogin } from "./plan";
import {
  adminGroupIn,
  appLoginSchema,
  type LoginKey,
  loginSchema,
  type LoginSettings,
} from "./schema";

const inPlace = { kind: "in place" } as const;
const nodeByNode = { kind: "node by node", note: "Restarts each API server." } as const;
const newIdentities = {
  ...nodeByNode,
  note: "Restarts each API server. The issuer changes, so applications may give each person a new, empty account.",
};

/** One login: Authentik, or another OIDC provider. */
export const login: Feature<LoginSettings, LoginKey> = {
  title: "Login",
  schema: loginSchema,
  example:
    "hostname: login.example.org\npeople:\n  - { username: alice, email: alice@example.org, groups: [admins] }\n",
  charts: [authentik],
  needs: [{ feature: postgres, when: (written) => valueAt(written, "provider") === undefined }],
  role: "provider",
  appKeys: { login: appLoginSchema },
  readyMadeKeys(entry, { own: { login: own }, hostname }, hasSection, sections) {
    const ofEntry = entry.isForAdministrators
      ? { mode: entry.login, groups: [adminGroupIn(sections)] }
      : entry.login;
    if (own === undefined) return hasSection && hostname !== undefined ? { login: ofEntry } : {};
    const mode = loginModeOf(ofEntry);
    if (mode === undefined) return { login: overridden({ mode: "proxy" }, own) };
    // With another mode, nothing of the entry applies.
    if ((loginModeOf(own) ?? mode) !== mode) return {};
    return {
      login: own === mode ? ofEntry : overridden(ofEntry === mode ? { mode } : ofEntry, own),
    };
  },
  changes: {
    "login.hostname": {
      ...newIdentities,
      note: `${newIdentities.note} Every passkey stops working.`,
    },
    "login.provider.issuer": newIdentities,
    "login.provider.endpoints.authorization": inPlace,
    "login.provider.endpoints.token": inPlace,
    "login.provider.endpoints.userinfo": inPlace,
    "login.provider.endpoints.jwks": inPlace,
    "login.provider.endpoints.logout": inPlace,
    "login.provider.groupsClaim": nodeByNode,
    "login.provider.scopes": inPlace,
    "login.provider.restrictedClients": inPlace,
    "login.provider.caFile": nodeByNode,
    "login.provider.ca": nodeByNode,
    "login.adminGroup": {
      ...inPlace,
      note: "In Authentik, delete the former group: it keeps its rights there.",
    },
    "login.userGroup": inPlace,
    "login.secondFactor": { ...inPlace, note: "Logs out those who need a factor and have none." },
    "login.people[].username": { ...inPlace, note: "Deactivates the former person." },
    "login.people[].email": inPlace,
    "login.people[].name": inPlace,
    "login.people[].groups": inPlace,
    "login.kubectl.enabled": nodeByNode,
    "login.kubectl.roles[].group": inPlace,
    "login.kubectl.roles[].role": inPlace,
    "login.kubectl.roles[].apps": inPlace,
    "apps[].login.mode": inPlace,
    "apps[].login.groups": inPlace,
    "apps[].login.redirects": inPlace,
    "apps[].login.scopes": inPlace,
    "apps[].login.open": inPlace,
  },
  check: lazy(() => checkLogin),
  plan: lazy(() => planLogin),
  consequences: lazy(() => loginConsequences),
  extendApp: lazy(() => extendApp),
};
