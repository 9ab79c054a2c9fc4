import { createHash } from "node:crypto";
import { platformSecret } from "./names";

/* The credentials of a repository follow from its name, in TypeScript and in the shell of BusyBox alike. */

export interface ClientCredentials {
  /** Password at the server. The user is the name of the repository. */
  readonly login: string;
  /** Password of restic. */
  readonly password: string;
}

const derived = (purpose: string, name: string, key: string): string =>
  createHash("sha256").update(`${purpose}:${name}:${key}`).digest("hex");

/** @param key that of `platformSecret` */
export const clientCredentials = (key: string, name: string): ClientCredentials => ({
  login: derived("login", name, key),
  password: derived("repository", name, key),
});

/** Admits a name to the servers. A fast hash is enough for a login of 256 random bits. */
export const htpasswdLine = (key: string, name: string): string =>
  `${name}:{SHA}${createHash("sha1").update(clientCredentials(key, name).login).digest("base64")}\n`;

/** The variable of a container for `credentialFunctions`. */
export const keyVariable = {
  name: "BACKUP_KEY",
  valueFrom: { secretKeyRef: { name: platformSecret.name, key: platformSecret.key } },
} as const;

/** Defines `login_of`, `password_of` and `htpasswd_of`. `printf` is built in, so no process has the key as an argument. */
export const credentialFunctions = `
derived() { printf %s "$1:$2:\${${keyVariable.name}:?}" | sha256sum | cut -c 1-64; }
login_of() { derived login "$1"; }
password_of() { derived repository "$1"; }
htpasswd_of() {
  hash=$(login_of "$1" | tr -d '\\n' | sha1sum | cut -c 1-40 | sed 's/../\\\\x&/g')
  echo "$1:{SHA}$(printf "$hash" | base64)"
}
`;
