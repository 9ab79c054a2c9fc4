import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { App } from "../../../components/app";
import { createFeatures } from "../../../components/features/createFeatures";
import { GpuInference } from "../../../components/gpuInference";
import { Vault } from "../../../components/vault";
import { createLoginJob } from "../../../components/vault/loginJob";
import type { JsonObject } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { objectsOf } from "../../../drills/grounds/daemons/renderedApp";
import { settingsWith } from "../../../tests/support/plannedFeatures";
import { record } from "../../../tests/support/record";
import { postgres } from "../../postgres";
import { type Client, clientsOf, storedSecretOf } from "../clients";
import { login } from "../index";
import type { LoginSettings } from "../schema";

/* The stack file of the drill, and what the program renders from it. */

export const hostnames = {
  provider: "sso.example.net",
  wiki: "wiki.example.org",
  notes: "notes.example.org",
  models: "ai.example.org",
} as const;

export const realm = "main";

/** The groups of each person. A password is the name. */
export const people = {
  alice: ["admins"],
  bob: ["users", "family"],
  carol: ["users"],
  mallory: ["system:masters"],
  oscar: [],
  // These three may use everything.
  dave: ["admins", "family"],
  erin: ["admins", "family"],
  frank: ["admins", "family"],
} as const;

export type Name = keyof typeof people;

export const appPort = 8_080;

const app = (name: "wiki" | "notes", wanted: object) => ({
  name,
  image: `registry.example.org/${name}:1.0.0`,
  site: "home",
  port: appPort,
  hostname: hostnames[name],
  login: wanted,
});

export const settingsOf = (ca: string): Settings =>
  settingsWith(
    { login, postgres },
    {
      login: {
        provider: { issuer: `https://${hostnames.provider}/realms/${realm}`, ca },
        kubectl: { roles: [{ group: "family", role: "view", apps: ["wiki"] }] },
      },
      vault: { flavor: "vault", unseal: { by: "shamir" } },
      inference: { proxy: { kind: "oauth2-proxy" } },
      apps: [
        app("wiki", { mode: "proxy", groups: ["family"], open: ["/healthz", "/public/*"] }),
        app("notes", { mode: "oidc", redirects: ["/callback"] }),
      ],
    },
  );

/** The clients that the preview lists. */
export const clientsIn = (settings: Settings): readonly Client[] =>
  clientsOf(
    settings.features?.find(({ key }) => key === "login")?.own as LoginSettings,
    settings,
    [],
  );

/** The secret of a client after a number of rotations. */
export const clientSecret = (clientId: string, rotations: number): string =>
  `secret-${String(rotations)}-of-${clientId}`;

/** The Kubernetes objects of the login and of its clients, with secrets in clear. */
export async function render(
  settings: Settings,
  rotations: number,
): Promise<readonly JsonObject[]> {
  const recorded = await record(
    (opts) => {
      const stored = clientsIn(settings).map((client): [string, pulumi.Output<string>] => [
        `apps:${storedSecretOf(client)}`,
        pulumi.secret(clientSecret(client.login.clientId, rotations)),
      ]);
      const unused = pulumi.secret("unused");
      const auth = { unsealKeys: [], sealingCertificate: unused, sealingPrivateKey: unused };
      const vault = new Vault("vault", { settings, auth, secrets: {} }, opts);
      const { components } = createFeatures(
        { settings, secrets: { features: Object.fromEntries(stored) } },
        { ...opts, provider: new k8s.Provider("cluster", {}, opts), dependsOn: [] },
      );
      const featureSecrets = components.flatMap(({ sharedSecrets }) => sharedSecrets);
      createLoginJob("vault-login", settings, featureSecrets, { ...opts, dependsOn: [vault] });
      new GpuInference("inference", { settings, hostname: hostnames.models, featureSecrets }, opts);
      for (const one of settings.apps) {
        new App(one.name, { app: one, settings, featureSecrets }, opts);
      }
    },
    { outputs: () => ({ result: "0123456789abcdefghijklmnopqrstuv" }) },
  );
  return objectsOf(recorded);
}
