import { isBackend, withoutProgram } from "./roles";
import type { Service } from "./service";
import { withoutUnset } from "./variables";

/* Which values are secrets, and which of them a random text can replace. */

const secretWord =
  /(PASS(WORD|WD|PHRASE)?|PWD|(^|_)PW|SECRET|TOKEN|KEY(_?BASE)?|SALT|PEPPER|CREDENTIALS?|PSK|HASH)S?(_(B(ASE)?64|HASH|HEX|\d+))?$/i;
const notSecret = /BYPASS|PUBLIC_?KEY|SITE_?KEY|PUBLISHABLE|(^|_)(MAX|MIN|NUM)_/i;

/** An empty value, a switch, or the path of a file. */
const plainValue = /^(|true|false|yes|no|on|off|0|1|null|none|(\/[\w.-]+){2,})$/i;
/** Such a variable has a value that only looks random. */
const identifierName = /ID$|SHA|COMMIT|VERSION|MODEL|PUB/i;
const userAndPassword = /^[^\s:]+:(?!\/\/)\S+$/;
/** A URL with a dotted host. The groups are its user with the `@`, and all that follows the host and the port. */
const urlParts = /^[\w+]+:\/\/([^\s/@]*@)?[\w-]+(?:\.[\w-]+)+(?::\d+)?(\S*)$/;

/** A long word in which letters and digits alternate. */
function isRandom(word: string): boolean {
  const isLongWord = /^[\w+/=-]{20,}$/.test(word) && !word.startsWith("/");
  if (!isLongWord) return false;
  const alternations = word.match(/\d+[a-z]/gi) ?? [];
  return alternations.length >= 3;
}

/** A URL that is itself the credential, such as that of a webhook. */
function isSecretUrl(name: string, value: string): boolean {
  const [, user = "", path = ""] = urlParts.exec(value) ?? [];
  const hasTokenAsUser = isRandom(user.slice(0, -1));
  const hasTokenInPath = path.split(/[/:]/).some(isRandom);
  const isWebhook = /HOOK/i.test(name) && path.length > 1;
  return hasTokenAsUser || hasTokenInPath || isWebhook;
}

export function isSecretVariable(name: string, value: string): boolean {
  if (notSecret.test(name) || plainValue.test(value)) return false;
  if (secretWord.test(name)) return true;
  const isLogin = /AUTH$/i.test(name) && userAndPassword.test(value);
  const isPrivateKey = value.includes("PRIVATE KEY-----");
  const isToken = isRandom(value) && !identifierName.test(name);
  return isLogin || isPrivateKey || isToken || isSecretUrl(name, value);
}

/** Each matches only the password. */
const passwordPlaces = [
  // scheme://user:password@host
  /(?<=:\/\/[^\s/:]*:)[^\s/]+(?=@)/,
  // user:password@tcp(host), the DSN of Go's driver for MySQL
  /(?<=^[^\s/:@]+:)(?!\/\/)\S+(?=@tcp\()/,
  // password=…, "password": "…" and --password …
  /(?<=(?:pass(?:word|wd)?|pwd|secret|token|(?:api|secret|access)[_-]?key)(?:=|"\s?:\s?")|(?:^|\s)--[\w-]{0,30}(?:pass(?:word)?|secret|token) )[^\s&;"',$-][^\s&;"']*/,
  // password: …, as a line of YAML
  /(?<=(?:^|\n)[ \t]{0,20}[\w-]{0,40}(?:password|secret|token|_key): ["']?)[^\s"'$][^\s"']*/,
];

/** Each password inside a longer text. */
export const embeddedPassword = new RegExp(
  passwordPlaces.map(({ source }) => source).join("|"),
  "gi",
);

export const isPasswordFlag = (word: string | undefined): boolean =>
  /^--?[\w.-]*(pass(word|wd)?|secret|token|api-?key)$/i.test(word ?? "");

const formats = [
  // Hexadecimal digits, or a UUID.
  /^[\da-f-]{16,}$/i,
  // Base64.
  /^(?=.*[+/=])[\w+/-]{20,}={0,2}$/,
  // A hash, a key with a prefix, a JWT, or PEM.
  /^(\$\w+\$|\w+:|eyJ|-----)/i,
  // A sample that names its format.
  /hex|base64/i,
];

/** Whether a program may expect a certain format, which a random text would lack. */
export const hasFormat = (value: string): boolean =>
  formats.some((format) => format.test(withoutUnset(value)));

const sampleWords =
  /change|example|generate|insecure|insert|random|passw|replace|secret|your|xxx|^[a-z]+$/i;

/** A value that an example file had. */
export const isSample = (value: string): boolean => value.length < 8 || sampleWords.test(value);

const ofOtherSystem =
  /SMTP|MAIL|LDAP|OAUTH|OIDC|OPENID|SSO|CLIENT|AWS|S3|PRIVATE|HASH|HEX|B(ASE)?64|WEBHOOK/i;

export const isOfMailOrClient = (variable: string): boolean => /SMTP|MAIL|CLIENT/i.test(variable);

const signingKey =
  /^((APP|AUTH|DJANGO|FLASK|NEXTAUTH|RAILS)_)?(SECRET(_?KEY(_BASE)?|_TOKEN)?|SALT|PEPPER)$/;
const sessionKey = /(^|_)(COOKIE|CSRF|JWT|SESSION)_SECRET(_KEY)?$/i;
const adminPassword = /^(ADMIN|ROOT|SUPERUSER)_PASS(WORD)?$/;

/** Whether a program accepts any text for the variable, because it signs with it or compares it. */
export function acceptsAnyText(variable: string, service: Service): boolean {
  if (ofOtherSystem.test(variable)) return false;
  const name = withoutProgram(variable, service);
  return signingKey.test(name) || sessionKey.test(variable) || adminPassword.test(name);
}

const backendPassword =
  /^(MYSQL|MARIADB|MONGO|POSTGRES|RABBITMQ|REDIS|VALKEY|ELASTIC)\w*PASS(WORD)?$/;
const serverPassword = /^((ROOT|MASTER|ADMIN|API)_)?(PASS(WORD)?|KEY|TOKEN)$/;

/** Whether the variable sets the password that a server asks of its clients. */
export function isCheckedBy(variable: string, service: Service): boolean {
  if (isBackend(service)) return backendPassword.test(variable);
  const name = withoutProgram(variable, service);
  const hasProgramPrefix = name !== variable.toUpperCase();
  return hasProgramPrefix && serverPassword.test(name);
}
