import { isBackend, withoutProgram } from "./roles";
import type { Service } from "./service";
import { withoutUnset } from "./variables";

/* Which values are secrets, and which of them a random text can replace. */

const secretWord =
  /(PASS(WORD|WD|PHRASE)?|PWD|(^|_)PW|SECRET|TOKEN|KEY(_?BASE)?|SALT|PEPPER|CREDENTIALS?|PSK|HASH)S?(_(B(ASE)?64|HASH|HEX|\d+))?$/i;
const notSecret = /BYPASS|PUBLIC_?KEY|SITE_?KEY|PUBLISHABLE|(^|_)(MAX|MIN|NUM)_/i;

/** A long word in which letters and digits alternate. */
const isRandom = (word: string): boolean =>
  /^[\w+/=-]{20,}$/.test(word) &&
  !word.startsWith("/") &&
  (word.match(/\d+[a-z]/gi) ?? []).length >= 3;

/** A URL that is itself the credential, such as that of a webhook. */
function isSecretUrl(name: string, value: string): boolean {
  const [, user, rest = ""] =
    /^[\w+]+:\/\/([^\s/@]*@)?[\w-]+(?:\.[\w-]+)+(?::\d+)?(\S*)$/.exec(value) ?? [];
  if (user !== undefined && isRandom(user.slice(0, -1))) return true;
  return (/HOOK/i.test(name) && rest.length > 1) || rest.split(/[/:]/).some(isRandom);
}

export const isSecretVariable = (name: string, value: string): boolean =>
  !notSecret.test(name) &&
  !/^(|true|false|yes|no|on|off|0|1|null|none|(\/[\w.-]+){2,})$/i.test(value) &&
  (secretWord.test(name) ||
    (/AUTH$/i.test(name) && /^[^\s:]+:(?!\/\/)\S+$/.test(value)) ||
    isSecretUrl(name, value) ||
    value.includes("PRIVATE KEY-----") ||
    (isRandom(value) && !/ID$|SHA|COMMIT|VERSION|MODEL|PUB/i.test(name)));

/** The password of a URL or a DSN, and the value of `password=…`, `password: …` or `--password …`. */
export const embeddedPassword =
  /(?<=:\/\/[^\s/:]*:)[^\s/]+(?=@)|(?<=^[^\s/:@]+:)(?!\/\/)\S+(?=@tcp\()|(?<=(?:pass(?:word|wd)?|pwd|secret|token|(?:api|secret|access)[_-]?key)(?:=|"\s?:\s?")|(?:^|\s)--[\w-]{0,30}(?:pass(?:word)?|secret|token) )[^\s&;"',$-][^\s&;"']*|(?<=(?:^|\n)[ \t]{0,20}[\w-]{0,40}(?:password|secret|token|_key): ["']?)[^\s"'$][^\s"']*/gi;

export const isPasswordFlag = (word: string | undefined): boolean =>
  /^--?[\w.-]*(pass(word|wd)?|secret|token|api-?key)$/i.test(word ?? "");

/** Hexadecimal digits, Base64, a UUID, a hash, a key with a prefix, or a sample that names one of them. */
export const hasFormat = (value: string): boolean =>
  /^([\da-f-]{16,}|(?=.*[+/=])[\w+/-]{20,}={0,2})$|^(\$\w+\$|\w+:|eyJ|-----)|hex|base64/i.test(
    withoutUnset(value),
  );

/** A value that an example file had. */
export const isSample = (value: string): boolean =>
  value.length < 8 ||
  /change|example|generate|insecure|insert|random|passw|replace|secret|your|xxx|^[a-z]+$/i.test(
    value,
  );

const ofOtherSystem =
  /SMTP|MAIL|LDAP|OAUTH|OIDC|OPENID|SSO|CLIENT|AWS|S3|PRIVATE|HASH|HEX|B(ASE)?64|WEBHOOK/i;

export const isOfMailOrClient = (variable: string): boolean => /SMTP|MAIL|CLIENT/i.test(variable);

/** Whether a program accepts any text for the variable, because it signs with it or compares it. */
export const acceptsAnyText = (variable: string, service: Service): boolean =>
  !ofOtherSystem.test(variable) &&
  (/^((APP|AUTH|DJANGO|FLASK|NEXTAUTH|RAILS)_)?(SECRET(_?KEY(_BASE)?|_TOKEN)?|SALT|PEPPER)$/.test(
    withoutProgram(variable, service),
  ) ||
    /(^|_)(COOKIE|CSRF|JWT|SESSION)_SECRET(_KEY)?$/i.test(variable) ||
    /^(ADMIN|ROOT|SUPERUSER)_PASS(WORD)?$/.test(withoutProgram(variable, service)));

/** Whether the variable sets the password that a server asks of its clients. */
export const isCheckedBy = (variable: string, service: Service): boolean =>
  isBackend(service)
    ? /^(MYSQL|MARIADB|MONGO|POSTGRES|RABBITMQ|REDIS|VALKEY|ELASTIC)\w*PASS(WORD)?$/.test(variable)
    : withoutProgram(variable, service) !== variable.toUpperCase() &&
      /^((ROOT|MASTER|ADMIN|API)_)?(PASS(WORD)?|KEY|TOKEN)$/.test(
        withoutProgram(variable, service),
      );
