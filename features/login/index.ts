import type { Feature } from "../../config/features/feature";
import { extendApp } from "./apps";
import { checkLogin } from "./check";
import { planLogin } from "./plan";
import { appLoginSchema, loginSchema, type LoginSettings } from "./schema";

const inPlace = { kind: "in place" } as const;
const newIdentities = { ...inPlace, note: "Applications can take everybody for a new person." };
const newGroup = { ...inPlace, note: "The former group loses its rights." };

/** One login: Authentik, or another OIDC provider. */
export const login: Feature<LoginSettings> = {
  title: "Login",
  schema: loginSchema,
  example: "provider:\n  issuer: https://sso.example.net/realms/main\n",
  charts: [],
  precedesRequesters: true,
  appKeys: { login: appLoginSchema },
  changes: {
    "login.hostname": newIdentities,
    "login.provider.issuer": newIdentities,
    "login.provider.endpoints.authorization": inPlace,
    "login.provider.endpoints.token": inPlace,
    "login.provider.endpoints.userinfo": inPlace,
    "login.provider.endpoints.jwks": inPlace,
    "login.provider.endpoints.logout": inPlace,
    "login.provider.groupsClaim": inPlace,
    "login.provider.scopes": inPlace,
    "login.provider.ca": inPlace,
    "login.adminGroup": newGroup,
    "login.userGroup": newGroup,
    "login.people[].username": { ...inPlace, note: "Deactivates the former person." },
    "login.people[].email": inPlace,
    "login.people[].name": inPlace,
    "login.people[].groups": inPlace,
    "apps[].login.mode": inPlace,
    "apps[].login.groups": inPlace,
    "apps[].login.redirects": inPlace,
    "apps[].login.scopes": inPlace,
    "apps[].login.open": inPlace,
  },
  check: checkLogin,
  plan: planLogin,
  extendApp,
};
