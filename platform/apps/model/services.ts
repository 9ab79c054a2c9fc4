import type { App } from "./app";

/** What a feature provides for an application. `login` is a client of its own, `proxy` a login in front of it. */
export type AppService = "database" | "bucket" | "login" | "proxy";

/** The services by the Secrets that the features create in its namespace. Both kinds of login have the same one. */
export function servicesBySecrets(
  app: string,
  secrets: readonly string[],
  hasProxy: boolean,
): readonly AppService[] {
  const names = [
    ["database", "database-credentials"],
    ["bucket", "bucket-credentials"],
    [hasProxy ? "proxy" : "login", loginObjectOf(app)],
  ] as const;
  return names.filter(([, secret]) => secrets.includes(secret)).map(([service]) => service);
}

/** The Secret of its login, and the ConfigMap of a proxy. */
export const loginObjectOf = (app: string): string => `login-app-${app}`;

export function servicesOf({ name, extension = {} }: App): readonly AppService[] {
  const { secrets, proxy } = extension;
  const used = Object.values({ ...secrets, ...proxy?.secrets }).map((secret) => secret.name);
  return servicesBySecrets(name, used, proxy !== undefined);
}
