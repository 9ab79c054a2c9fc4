import type { JsonObject } from "../../../../base/json";
import type { Settings } from "../../../../config/sections/settings";
import {
  type Client,
  clientsOf,
  storedSecretOf,
} from "../../../../platform/features/login/clients";
import type { LoginSettings } from "../../../../platform/features/login/schema";
import { renderProgram, settingsOf } from "../../grounds/program";
import { settingsInput } from "../../../support/settings";
import type { Sections } from "../../../support/featureExamples";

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
  grace: ["admins"],
  // These three may use everything.
  dave: ["admins", "family"],
  erin: ["admins", "family"],
  frank: ["admins", "family"],
} as const;

export type Name = keyof typeof people;

export const appPort = 8080;

const app = (name: "wiki" | "notes", wanted: object) => ({
  name,
  image: `registry.example.org/${name}:1.0.0`,
  site: "home",
  port: appPort,
  hostname: hostnames[name],
  login: wanted,
});

export const sectionsOf = (ca: string): Sections =>
  settingsInput({
    login: {
      provider: { issuer: `https://${hostnames.provider}/realms/${realm}`, ca },
      kubectl: { roles: [{ group: "family", role: "view", apps: ["wiki"] }] },
    },
    vault: { flavor: "vault", unseal: { by: "shamir" } },
    inference: { proxy: { kind: "oauth2-proxy" } },
    apps: [
      app("wiki", { mode: "proxy", groups: ["family"], open: ["/healthz", "/public/*"] }),
      {
        ...app("notes", { mode: "oidc", redirects: ["/callback"] }),
        env: { GROUPS: "$(OIDC_ALLOWED_GROUPS)" },
      },
    ],
  });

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
  sections: Sections,
  rotations: number,
): Promise<readonly JsonObject[]> {
  const stored = clientsIn(settingsOf(sections)).map(
    (client) =>
      [`apps:${storedSecretOf(client)}`, clientSecret(client.login.clientId, rotations)] as const,
  );
  const program = await renderProgram(sections, { secrets: Object.fromEntries(stored) });
  return program.objectsOf("vault", "features", "vaultLogin", "inference", "apps");
}
