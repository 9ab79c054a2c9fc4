import { type Pod, programsOf, takeName } from "./pods";
import type { Service } from "./service";
import { withoutUnset } from "./variables";

/* Passwords become secrets. Their values only tell which uses must stay equal. */

export type Secret =
  | { readonly generate: number }
  | { readonly config: string }
  | { readonly app: string; readonly secret: string };

const secretWord =
  /(PASS(WORD|WD|PHRASE)?|PWD|(^|_)PW|SECRET|TOKEN|KEY(_?BASE)?|SALT|PEPPER|CREDENTIALS?|PSK|HASH)S?(_(B(ASE)?64|HASH|HEX|\d+))?$/i;
const notSecret = /BYPASS|PUBLIC_?KEY|SITE_?KEY|PUBLISHABLE|(^|_)(MAX|MIN|NUM)_/i;

export const isSecretVariable = (name: string, value: string): boolean =>
  secretWord.test(name) &&
  !notSecret.test(name) &&
  !/^(|true|false|yes|no|on|off|0|1|null|none|(\/[\w.-]+){2,})$/i.test(value);

/** Another system has issued such a value, or it has a format that a random text lacks. */
const foreign =
  /SMTP|MAIL|LDAP|OAUTH|OIDC|OPENID|SSO|CLIENT|AWS|S3|API_?(KEY|TOKEN)|LICEN[SC]E|PRIVATE|PRESHARED|HASH|HEX|B(ASE)?64|VPN|CAPTCHA|WEBHOOK|(?<!(ADMIN|SECRET|AUTH)_)TOKEN/i;

/** The password of a URL or a DSN, and the value of `password=…` or `--password …`. */
const embedded =
  /(?<=:\/\/[^\s/:@]*:)[^\s/]+(?=@)|(?<=^[^\s/:@]+:)\S+(?=@tcp\()|(?<=(?:pass(?:word|wd)?|pwd|secret|token|(?:api|secret|access)[_-]?key)(?:=|"\s?:\s?")|(?:^|\s)--[\w-]{0,30}(?:pass(?:word)?|secret|token) )[^\s&;"',$-][^\s&;"']*/gi;

export const isPasswordFlag = (word: string | undefined): boolean =>
  /^--?[\w.-]*(pass(word|wd)?|secret|token|api-?key)$/i.test(word ?? "");

function passwordsOf({ env, command, entrypoint }: Service): ReadonlySet<string> {
  const words = [...entrypoint, ...command];
  return new Set([
    ...[...env].flatMap(([name, value]) => (isSecretVariable(name, value) ? value : [])),
    ...[...env.values(), ...words].flatMap((text) => text.match(embedded) ?? []),
    ...words.filter((_, index) => isPasswordFlag(words[index - 1])),
  ]);
}

export const variableNameOf = (text: string): string =>
  text.replaceAll(/\W+/g, "_").replace(/^\d/, "_$&").toUpperCase();

const configKeyOf = (app: string, name: string): string =>
  `${app}-${name}`
    .toLowerCase()
    .replaceAll(/[-_]+(.?)/g, (_, letter: string) => letter.toUpperCase())
    .slice(0, 60);

/** The secrets of all applications of one compose file. */
export class Secrets {
  private readonly byPod = new Map<Pod, Map<string, Secret>>();
  /** The variable of each shared password in each application. The first application owns it. */
  private readonly shared = new Map<string, Map<Pod, string>>();
  private readonly passwords = new Set<string>();
  private readonly configKeys = new Set<string>();
  /** Passwords that are long enough to be recognized in any text, the longest first. */
  private readonly distinctive: readonly string[];

  /** @param variables of `.env` */
  public constructor(pods: readonly Pod[], variables: ReadonlyMap<string, string>) {
    const services = pods.flatMap(programsOf);
    const all = services.flatMap((service) => [...passwordsOf(service)]);
    for (const value of all) {
      if (this.passwords.has(value)) this.shared.set(value, new Map());
      this.passwords.add(value);
    }
    const entries = [...variables, ...services.flatMap(({ env }) => [...env])];
    const valuesOf = (areSecret: boolean): readonly string[] =>
      entries.flatMap(([name, value]) =>
        isSecretVariable(name, value) === areSecret ? value : [],
      );
    const plain = new Set(valuesOf(false));
    this.distinctive = [...new Set(valuesOf(true))]
      .filter((value) => /^(?=.*[^a-z]).{8}/s.test(value) && !plain.has(value))
      .toSorted((one, other) => other.length - one.length);
  }

  public of(pod: Pod): ReadonlyMap<string, Secret> {
    return this.byPod.get(pod) ?? new Map();
  }

  /**
   * Adds a secret to an application.
   *
   * @param value undefined if only the owner has it
   * @returns its variable, which is `wanted` unless the application already has the secret or that name
   */
  public add(pod: Pod, wanted: string, value: string | undefined): string {
    const holders = value === undefined ? undefined : this.shared.get(value);
    const known = holders?.get(pod);
    if (known !== undefined) return known;
    const name = this.freeName(pod, wanted);
    const [owner] = holders ?? [];
    const isGenerated =
      value !== undefined &&
      !value.startsWith("base64:") &&
      (!foreign.test(name) || (holders !== undefined && !/SMTP|MAIL|CLIENT/i.test(name)));
    const length = Math.min(128, Math.max(32, withoutUnset(value ?? "").length));
    const own = (): Secret =>
      isGenerated
        ? { generate: length }
        : { config: takeName(configKeyOf(pod.name, name), this.configKeys, "") };
    this.store(pod, name, owner === undefined ? own() : { app: owner[0].name, secret: owner[1] });
    holders?.set(pod, name);
    return name;
  }

  /** Adds an entry of the compose file's `secrets`, which only the owner has. All applications get one value. */
  public addFile(pod: Pod, source: string, wanted: string): string {
    const name = this.freeName(pod, wanted);
    this.store(pod, name, { config: configKeyOf("compose", source) });
    return name;
  }

  /** Replaces the passwords in a text by references to secrets. */
  public hide(pod: Pod, wanted: string, text: string): string {
    const reference = (value: string): string => `$(${this.add(pod, wanted, value)})`;
    // The password of a server outside the compose file cannot be generated.
    const referred = text.replaceAll(embedded, (value) =>
      value.startsWith("$(")
        ? value
        : `$(${this.add(pod, wanted, this.shared.has(value) ? value : undefined)})`,
    );
    // The clients of MySQL take `-p<password>`.
    const withFlags = referred.replaceAll(/(?<=(?:^|\s)-p["']?)[^\s"']+/g, (value) =>
      this.passwords.has(value) ? reference(value) : value,
    );
    return this.distinctive.reduce(
      (result, value) => result.replaceAll(value, reference),
      withFlags,
    );
  }

  private freeName(pod: Pod, wanted: string): string {
    return takeName(wanted, new Set(this.of(pod).keys()), "_");
  }

  private store(pod: Pod, name: string, secret: Secret): void {
    this.byPod.set(pod, (this.byPod.get(pod) ?? new Map<string, Secret>()).set(name, secret));
  }
}
