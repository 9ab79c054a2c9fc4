import { firstLoginOf } from "../../cli/commands/app/password";
import type { Json, JsonObject } from "../../base/json";
import { features } from "../../platform/features";
import { settingsWith } from "../support/plannedFeatures";

const fromSecret = {
  name: "ADMIN_PASSWORD",
  valueFrom: { secretKeyRef: { name: "git", key: "admin" } },
};

/** The result for the entry `git`, whose main container has these variables. */
function loginWith(own: object, env: readonly Json[], name = "git", sections: object = {}) {
  const containers = [
    { name: "other", env: [{ name: "ADMIN_PASSWORD", value: "other" }] },
    { name: "git", env },
  ];
  const objects: Readonly<Record<string, JsonObject>> = {
    "/apis/apps/v1/namespaces/git/deployments/git": {
      spec: { template: { spec: { containers } } },
    },
    "/api/v1/namespaces/git/secrets/git": { data: { admin: btoa("first") } },
    "/api/v1/namespaces/monitoring/secrets/grafana-admin": { data: { password: btoa("third") } },
    "/api/v1/namespaces/harbor/secrets/harbor-generated": {
      data: { HARBOR_ADMIN_PASSWORD: btoa("second") },
    },
  };
  const settings = settingsWith(features, {
    ...sections,
    apps: [{ name: "git", use: "gitea", ...own }],
  });
  return firstLoginOf(settings, name, { find: (path) => Promise.resolve(objects[path] ?? {}) });
}

it("reads the password from the Secret that the pod uses", async () => {
  expect(await loginWith({ hostname: "git.example.org" }, [fromSecret])).toEqual({
    address: "https://git.example.org/user/login",
    user: "gitea_admin",
    password: "first",
  });
});

it("names no user and no password for an application without an account, and the way in without a host name", async () => {
  expect(await loginWith({ database: false }, [])).toEqual({
    address: "http://localhost:8080/user/login",
    note: expect.stringMatching(
      /port-forward deployment\/git 8080:3000\nOr, .*\n.*no account/,
    ) as string,
  });
});

it("prints no password that the login replaces", async () => {
  const nut = { use: "nut", hostname: "ups.example.org", env: { UPS_ADDRESS: "192.168.1.5" } };
  const login = { provider: { issuer: "https://sso.example.net/realms/main" } };
  expect(await loginWith(nut, [fromSecret], "git", { login })).toEqual({
    address: "https://ups.example.org/",
    note: expect.stringContaining("no password of its own") as string,
  });
  const { hostname: _, ...withoutLogin } = nut;
  expect(await loginWith(withoutLogin, [fromSecret], "git", { login })).toMatchObject({
    password: "first",
  });
});

it("reads the password of Harbor", async () => {
  const harbor = { hostname: "harbor.example.org" };
  expect(await loginWith({}, [], "harbor", { harbor })).toEqual({
    address: "https://harbor.example.org",
    user: "admin",
    password: "second",
  });
});

it.each([
  [{}, "https://grafana.example.org/login"],
  [
    { login: { hostname: "login.example.org" } },
    "https://grafana.example.org/login?disableAutoLogin=true",
  ],
  [{ monitoring: {} }, "http://localhost:3000/login"],
])("reads the password of Grafana with %j", async (more, address) => {
  const sections = { monitoring: { hostname: "grafana.example.org" }, ...more };
  expect(await loginWith({}, [], "monitoring", sections)).toEqual({
    address,
    user: "admin",
    password: "third",
  });
});

it("lists the applications for an unknown name", async () => {
  await expect(loginWith({}, [], "gitea")).rejects.toThrow('got "gitea". Fix: choose from git');
});
