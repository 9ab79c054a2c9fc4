import path from "node:path";
import { type Json, objectsAt, textAt } from "../../../../base/json";
import { Daemon, type Host } from "../../grounds/daemons/segment";
import { at } from "../../grounds/daemons/vault/configuration";
import { toolDirectory } from "../../../../simulation/installation";
import type { Client } from "../../../../platform/features/login/clients";
import { clientSecret, hostnames, type Name, people, realm } from "./stack";

export const keycloakDirectory = path.join(toolDirectory, "..", "keycloak");
export const keycloakPort = 8080;

const javaHome = path.join(keycloakDirectory, "jdk");
/** A short run gains nothing from the optimizing compiler. */
const javaOptions = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx768m"];
const poolSize = 10;
const admin = { username: "admin", password: "admin" };

const flows = "authentication/flows";
const type = "basic-flow";
const hasRole = { provider: "conditional-user-role" };

/** A client as an owner creates it from the list of the preview. */
const clientDocument = ({ login, isPublic, redirectUris }: Client) => ({
  id: login.clientId,
  clientId: login.clientId,
  publicClient: isPublic,
  ...(!isPublic && { secret: clientSecret(login.clientId, 0) }),
  attributes: isPublic ? { "pkce.code.challenge.method": "S256" } : {},
  redirectUris,
  protocolMappers: [
    {
      name: "groups",
      protocol: "openid-connect",
      protocolMapper: "oidc-group-membership-mapper",
      config: { "claim.name": login.groupsClaim, "full.path": "false", "id.token.claim": "true" },
    },
  ],
});

const userDocument = ([name, groups]: readonly [string, readonly string[]]) => ({
  id: name,
  username: name,
  enabled: true,
  email: `${name}@example.org`,
  firstName: name,
  lastName: name,
  groups,
  realmRoles: [`default-roles-${realm}`],
  credentials: [{ type: "password", value: name }],
});

/** Keycloak, and its database as a process of its own. */
export class Keycloak {
  readonly #database: Daemon;
  public readonly server: Daemon;

  public constructor(private readonly host: Host) {
    const jars = path.join(keycloakDirectory, "lib/lib/main/*");
    const h2 = ["-cp", jars, "org.h2.tools.Server", "-tcp", "-ifNotExists"];
    this.#database = Daemon.start(
      host,
      [`${javaHome}/bin/java`, ...javaOptions, ...h2],
      at("database.log"),
    );
    const options = [
      "--optimized",
      "--cache=local",
      `--db-pool-max-size=${String(poolSize)}`,
      "--http-enabled=true",
      "--proxy-headers=xforwarded",
      `--hostname=https://${hostnames.provider}`,
      "--db-url=jdbc:h2:tcp://127.0.0.1/mem:keycloak;NON_KEYWORDS=VALUE;DB_CLOSE_DELAY=-1",
    ];
    this.server = Daemon.start(
      host,
      [path.join(keycloakDirectory, "bin/kc.sh"), "start", ...options],
      at("keycloak.log"),
      {
        JAVA_HOME: javaHome,
        JAVA_OPTS: javaOptions.join(" "),
        KC_BOOTSTRAP_ADMIN_USERNAME: admin.username,
        KC_BOOTSTRAP_ADMIN_PASSWORD: admin.password,
      },
    );
  }

  get #url(): string {
    return `http://${this.host.address}:${String(keycloakPort)}`;
  }

  /** Empty while Keycloak starts. */
  public async adminToken(): Promise<string> {
    const response = await fetch(`${this.#url}/realms/master/protocol/openid-connect/token`, {
      method: "POST",
      body: new URLSearchParams({ ...admin, grant_type: "password", client_id: "admin-cli" }),
    });
    return response.ok ? textAt((await response.json()) as Json, "access_token") : "";
  }

  async #request(method: string, target: string, body?: object): Promise<Json> {
    const response = await fetch(`${this.#url}/admin/realms${target}`, {
      method,
      headers: {
        authorization: `Bearer ${await this.adminToken()}`,
        "content-type": "application/json",
      },
      body: body === undefined ? null : JSON.stringify(body),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`Keycloak: ${method} ${target}: ${response.status} ${text}`);
    return text === "" ? null : (JSON.parse(text) as Json);
  }

  public async createRealm(clients: readonly Client[]): Promise<void> {
    await this.#request("POST", "", {
      realm,
      enabled: true,
      groups: [...new Set(Object.values(people).flat())].map((name) => ({ name })),
      users: Object.entries(people).map(userDocument),
      clients: clients.map(clientDocument),
    });
  }

  #send(method: string, target: string, body?: object): Promise<Json> {
    return this.#request(method, `/${realm}/${target}`, body);
  }

  /** Creates a role of these groups, and an empty flow of the same name. */
  async #createRoleAndFlow(name: string, groups: readonly string[]): Promise<void> {
    await this.#send("POST", "roles", { name });
    const role = await this.#send("GET", `roles/${name}`);
    for (const group of groups) {
      const id = textAt(await this.#send("GET", `group-by-path/${group}`), "id");
      await this.#send("POST", `groups/${id}/role-mappings/realm`, [role]);
    }
    await this.#send("POST", flows, { id: name, alias: name, providerId: type, topLevel: true });
  }

  /** Adds a step or a sub-flow to the end of a flow. */
  async #add(parent: string, step: object, requirement: string, config?: object): Promise<void> {
    const steps = `${flows}/${parent}/executions`;
    await this.#send("POST", `${steps}/${"alias" in step ? "flow" : "execution"}`, step);
    const added = objectsAt(await this.#send("GET", steps)).at(-1);
    await this.#send("PUT", steps, { ...added, requirement });
    if (config === undefined) return;
    const target = `authentication/executions/${textAt(added, "id")}/config`;
    await this.#send("POST", target, { alias: parent, config });
  }

  /** The steps of "Restrict a client" in docs/features/login.md. */
  public async restrict({ login: { clientId }, groups }: Client): Promise<void> {
    const name = "members";
    await this.#createRoleAndFlow(name, groups);
    await this.#add(name, { alias: "identify", type }, "REQUIRED");
    await this.#add("identify", { provider: "auth-cookie" }, "ALTERNATIVE");
    await this.#add("identify", { alias: "password", type }, "ALTERNATIVE");
    await this.#add("password", { provider: "auth-username-password-form" }, "REQUIRED");
    await this.#add(name, { alias: "refuse", type }, "CONDITIONAL");
    await this.#add("refuse", hasRole, "REQUIRED", { condUserRole: name, negate: "true" });
    await this.#add("refuse", { provider: "deny-access-authenticator" }, "REQUIRED");
    await this.#send("PUT", `clients/${clientId}`, {
      clientId,
      directAccessGrantsEnabled: false,
      authenticationFlowBindingOverrides: { browser: name },
    });
  }

  /** The steps of "Require a second factor" in docs/features/login.md. */
  public async requireSecondFactor(group: string): Promise<void> {
    const name = "second-factor";
    await this.#createRoleAndFlow(name, [group]);
    await this.#add(name, { provider: "auth-cookie" }, "ALTERNATIVE");
    await this.#add(name, { alias: "login", type }, "ALTERNATIVE");
    await this.#add("login", { provider: "auth-username-password-form" }, "REQUIRED");
    await this.#add("login", { alias: "required", type }, "CONDITIONAL");
    await this.#add("required", hasRole, "REQUIRED", { condUserRole: name });
    await this.#add("required", { provider: "auth-otp-form" }, "REQUIRED");
    await this.#add("login", { alias: "chosen", type }, "CONDITIONAL");
    await this.#add("chosen", hasRole, "REQUIRED", { condUserRole: name, negate: "true" });
    await this.#add("chosen", { provider: "conditional-user-configured" }, "REQUIRED");
    await this.#add("chosen", { provider: "auth-otp-form" }, "REQUIRED");
    await this.setBrowserFlow(name);
    await this.#send("POST", "logout-all");
  }

  public async setBrowserFlow(browserFlow: string): Promise<void> {
    await this.#request("PUT", `/${realm}`, { browserFlow });
  }

  /** Keycloak renews one more token for each connection in its pool. Logins use these connections up. */
  public async stopDatabase(): Promise<void> {
    await this.#database.end("SIGTERM");
    await Promise.all(Array.from({ length: poolSize }, () => this.adminToken()));
  }

  /** Applies to tokens that are issued later. */
  public async setTokenLifetime(seconds: number): Promise<void> {
    await this.#request("PUT", `/${realm}`, { accessTokenLifespan: seconds });
  }

  public async setSecret(clientId: string, secret: string): Promise<void> {
    await this.#request("PUT", `/${realm}/clients/${clientId}`, { clientId, secret });
  }

  public async disable(name: Name): Promise<void> {
    await this.#request("PUT", `/${realm}/users/${name}`, { enabled: false });
  }

  public async removeFromGroups(name: Name): Promise<void> {
    const target = `/${realm}/users/${name}/groups`;
    for (const group of objectsAt(await this.#request("GET", target))) {
      await this.#request("DELETE", `${target}/${textAt(group, "id")}`);
    }
  }
}
