import { createHmac } from "node:crypto";
import { mkdirSync } from "node:fs";
import type { Browser, BrowserContext } from "../../harness/browser";
import { loginFile } from "../../../../cli/stack/cluster/loginKubeconfig";
import { type Json, textAt } from "../../../../base/json";
import { run, type RunResult } from "../../../../base/processes";
import { vaultRedirectUris } from "../../../../config/sections/vault";
import { at } from "../../grounds/daemons/vault/configuration";
import { VaultClient } from "../../grounds/daemons/vault/server";
import { toolDirectory } from "../../../../simulation/installation";
import { hostnames, type Name } from "./stack";

/** Where `kubectl port-forward` puts Vault. */
export const vaultUrl = "https://localhost:8200";
export const wikiUrl = `https://${hostnames.wiki}`;
export const modelsUrl = `https://${hostnames.models}`;

/** Has an `xdg-open` that only prints its URL. Vault prints the URL itself. */
export const openerDirectory = at("bin");

const timeout = 120_000;

/** An app for codes. It gets its secret at the enrolment. */
export interface Authenticator {
  secret?: string;
  uses: number;
}

/** RFC 6238. Keycloak takes each code once, and also takes that of the next 30 seconds. */
function nextCode(authenticator: Authenticator): string {
  const counter = Buffer.alloc(8);
  counter.writeUInt32BE(Math.floor(Date.now() / 30_000) + Math.min(authenticator.uses++, 1), 4);
  const digest = createHmac("sha1", authenticator.secret ?? "")
    .update(counter)
    .digest();
  const code = digest.readUInt32BE(digest.readUInt8(19) & 0xf) & 0x7f_ff_ff_ff;
  return String(code % 1_000_000).padStart(6, "0");
}

/** Someone with a browser profile and a home directory. */
export class Person {
  private constructor(
    private readonly name: Name,
    private readonly profile: BrowserContext,
    private readonly home: string,
    private readonly authenticator: Authenticator | undefined,
  ) {}

  static #count = 0;

  /** Without cookies and tokens. */
  public static async create(
    browser: Browser,
    name: Name,
    authenticator?: Authenticator,
  ): Promise<Person> {
    const home = at("homes", `${name}-${String((Person.#count += 1))}`);
    mkdirSync(home, { recursive: true });
    // Chromium does not read the drill's roots. All other programs check the certificates.
    const profile = await browser.newContext({ ignoreHTTPSErrors: true });
    profile.setDefaultTimeout(timeout);
    return new Person(name, profile, home, authenticator);
  }

  /** Opens an address, and logs in if the provider asks. @returns the last page */
  public async visit(address: string) {
    const page = await this.profile.newPage();
    let last = { status: 0, url: "" };
    page.on("response", (response) => {
      if (!response.request().isNavigationRequest()) return;
      last = { status: response.status(), url: response.url() };
    });
    // Chromium has an error page of its own for a response without content.
    const settle = (navigation: Promise<unknown>): Promise<unknown> => navigation.catch(String);
    await settle(page.goto(address));
    if (last.status === 200 && (await page.locator("#kc-login").count()) > 0) {
      await page.fill("#username", this.name);
      await page.fill("#password", this.name);
      await Promise.all([settle(page.waitForEvent("load")), page.click("#kc-login")]);
    }
    const { authenticator } = this;
    const code = page.locator("#totp, #otp");
    if (authenticator !== undefined && (await code.count()) > 0) {
      authenticator.secret ??= await page.inputValue("#totpSecret");
      await code.fill(nextCode(authenticator));
      await Promise.all([settle(page.waitForEvent("load")), code.press("Enter")]);
    }
    const text = (await page.locator("body").textContent()) ?? "";
    await page.close();
    return { ...last, text, isAtProvider: new URL(last.url).hostname === hostnames.provider };
  }

  /** One request with the cookies of the profile. It follows no redirect. */
  public async request(url: string, method = "GET", headers: Record<string, string> = {}) {
    const options = { method, headers, maxRedirects: 0, timeout };
    const response = await this.profile.request.fetch(url, options);
    return { status: response.status(), text: await response.text() };
  }

  /** Runs a program, and follows it into the browser. A login that ends at the provider ends the program. */
  public async run(program: string, args: readonly string[]) {
    const failed = new AbortController();
    let output = "";
    let visit: Promise<void> | undefined;
    const follow = async (url: string): Promise<void> => {
      const page = await this.visit(url).catch(() => undefined);
      if (page?.isAtProvider !== false) failed.abort();
    };
    const result: RunResult = await run(program, args, {
      env: {
        HOME: this.home,
        PATH: `${openerDirectory}:${toolDirectory}:/usr/bin:/bin`,
        KUBECONFIG: at(loginFile),
        VAULT_ADDR: vaultUrl,
        VAULT_CACERT: at("tls", "ca.crt"),
      },
      interrupts: "group",
      signal: failed.signal,
      timeoutSeconds: timeout / 1_000,
      onOutput: (text) => {
        output += text;
        const url = /^ *(https?:\/\/\S+)\n/m.exec(output)?.[1];
        if (url !== undefined) visit ??= follow(url);
      },
    });
    await visit;
    return { ...result, hasOpenedBrowser: visit !== undefined };
  }

  /** @returns `allowed`, `forbidden`, `unauthorized`, `no login`, or the output */
  public async kubectl(command: string): Promise<string> {
    const { code, output } = await this.run("kubectl", command.split(" "));
    if (code === 0) return "allowed";
    if (output.includes("(Forbidden)")) return "forbidden";
    if (/\(Unauthorized\)|You must be logged in/.test(output)) return "unauthorized";
    return code > 128 || output.includes("get-token: ") ? "no login" : output;
  }

  /** Logs in with Vault's command line. @returns the token, or nothing */
  public async vaultToken(): Promise<string> {
    const { code, stdout } = await this.run("vault", ["login", "-method=oidc", "-token-only"]);
    return code === 0 ? stdout.trim() : "";
  }

  /** The same with the requests of Vault's web page, which the drill's Vault does not contain. */
  public async vaultTokenByPage(): Promise<string> {
    const vault = new VaultClient(vaultUrl);
    const start = { role: "", redirect_uri: vaultRedirectUris[1] };
    const { body } = await vault.request("POST", "auth/oidc/oidc/auth_url", start);
    const { search } = new URL((await this.visit(textAt(body, "data", "auth_url"))).url);
    const login = await vault.request("GET", `auth/oidc/oidc/callback${search}`);
    return textAt(login.body, "auth", "client_token");
  }

  /** Logs in as an application with these variables does. @returns the claims of the ID token */
  public async claimsFor(variables: Readonly<Record<string, string>>): Promise<Json> {
    const variable = (name: string): string => variables[`OIDC_${name}`] ?? "";
    const client = { client_id: variable("CLIENT_ID"), redirect_uri: variable("REDIRECT_URI") };
    const query = new URLSearchParams({
      ...client,
      response_type: "code",
      scope: variable("SCOPES"),
    });
    const { url } = await this.visit(`${variable("AUTHORIZATION_URL")}?${query.toString()}`);
    const response = await fetch(variable("TOKEN_URL"), {
      method: "POST",
      body: new URLSearchParams({
        ...client,
        grant_type: "authorization_code",
        code: new URL(url).searchParams.get("code") ?? "",
        client_secret: variable("CLIENT_SECRET"),
      }),
    });
    if (!response.ok) return null;
    const [, claims = ""] = textAt((await response.json()) as Json, "id_token").split(".");
    return JSON.parse(Buffer.from(claims, "base64url").toString()) as Json;
  }
}

/** Whether a token of Vault may do what only administrators may. */
export const opensVault = async (token: string): Promise<boolean> =>
  (await new VaultClient(vaultUrl, token).request("GET", "sys/policies/acl/admin")).status === 200;
