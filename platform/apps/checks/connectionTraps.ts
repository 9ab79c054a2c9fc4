import { hostOf, portsHostOf } from "../model/external";
import { containersOf } from "../model/containers";
import { eachPort, portsOf } from "../../../config/model/network/ports";
import type { App } from "../model/apps";
import { isDatabase } from "../images/knownImages";
import { otherProtocols } from "../model/knownPorts";
import type { Problem } from "../../../config/problems/problem";
import { appWarning, completeAppsOf, keyIn } from "./appEntries";
import type { AppEntry } from "../model/validEntries";
import type { Check } from "../../../config/checks/common/check";

/* Connections that work in a compose file and fail in a cluster. The messages show no value of a variable. */

function portOfOtherProtocol({ path, app }: AppEntry<App>): readonly Problem[] {
  const { port } = app;
  const protocol = otherProtocols[port ?? 0];
  if (protocol === undefined) return [];
  const message = `expected an HTTP port, got ${port}, that of ${protocol}; other applications reach it as port 80 of ${hostOf(app)}`;
  return [appWarning(path, "port", message, `replace 'port' by 'ports: [${port}]'`)];
}

/** The hosts in the URLs of a value, or the value itself if its variable names a host. */
function hostsIn(variable: string, value: string) {
  const isHost = /(HOST|HOSTNAME|SERVER|ADDR|ADDRESS)$/i.test(variable) && !value.includes("/");
  const pattern = /:\/\/(?:[^\s/]*@)?([a-z][a-z\d.-]*)(?::(\d+))?(?![\w.$-])/g;
  return [...(isHost ? `://${value}` : value).matchAll(pattern)].map(([, host = "", port]) => ({
    host,
    port: port === undefined ? undefined : Number(port),
  }));
}

/** Why a connection fails, and the edit; undefined if it can work. */
function addressFault(
  app: App,
  { host, port }: ReturnType<typeof hostsIn>[number],
  all: readonly App[],
): readonly [string, string] | undefined {
  if (host === app.name) return undefined;
  if (app.containers.some(({ name }) => name === host)) {
    return [
      `no host is named '${host}'; the containers of a pod share one address`,
      "use 127.0.0.1",
    ];
  }
  const target = all.find((candidate) =>
    [
      candidate.name,
      `${candidate.name}.${candidate.name}`,
      hostOf(candidate),
      portsHostOf(candidate),
    ].includes(host),
  );
  if (target === undefined || target.name === app.name) return undefined;
  const { name } = target;
  const isCalled = app.calls.includes(name);
  const isServed = portsOf(target)
    .flatMap(eachPort)
    .some((served) => served.port === port);
  const isHttpPort = port !== undefined && port !== 80 && port === target.port && !isServed;
  const address = `${isServed ? portsHostOf(target) : hostOf(target)}${isHttpPort ? ` without :${port}` : ""}`;
  const edit = `use ${address}${isCalled ? "" : `, and add ${name} to 'calls',`}`;
  if (host === name) {
    return [`no host is named '${host}'; each application has its own namespace`, edit];
  }
  // The Service of a chart can have any port.
  if (isHttpPort && host === hostOf(target))
    return [`${host} serves its HTTP port ${port} as port 80`, edit];
  return isCalled ? undefined : [`the network policy blocks ${host}`, `add ${name} to 'calls'`];
}

function unreachableHosts({ path, app }: AppEntry<App>, all: readonly App[]): readonly Problem[] {
  return containersOf(app).flatMap((container) =>
    Object.entries(container.env ?? {}).flatMap(([variable, value]) => {
      const [fault] = hostsIn(variable, String(value))
        .map((address) => addressFault(app, address, all))
        .filter((found) => found !== undefined);
      return fault ? appWarning(path, keyIn(container, `env.${variable}`), ...fault) : [];
    }),
  );
}

const generatedPasswords = ({ secrets = {} }: Partial<Pick<App, "secrets">>): readonly string[] =>
  Object.entries(secrets).flatMap(([name, source]) =>
    "generate" in source && /PASS|PWD/i.test(name) ? name : [],
  );

/** The words that a client and its server have in the names of their passwords. */
const passwordKinds = [/POSTGRES|(^|_)PG/i, /MYSQL|MARIADB/i, /MONGO/i, /REDIS|VALKEY/i];

function isPasswordFor(client: string, server: string): boolean {
  const kind = passwordKinds.find((pattern) => pattern.test(client));
  return (
    kind?.test(server) ?? (/(^|_)(DB|DATABASE)/i.test(client) && !/REDIS|VALKEY/i.test(server))
  );
}

function differentPasswords({ path, app }: AppEntry<App>, all: readonly App[]): readonly Problem[] {
  const servers = [
    ...all
      .filter(({ name }) => app.calls.includes(name))
      .map((called) => ({ ...called, isApp: true })),
    ...app.containers.map((sidecar) => ({ ...sidecar, image: sidecar.image ?? "", isApp: false })),
  ].filter(isDatabase);
  return generatedPasswords(app).flatMap((client) =>
    servers.flatMap(({ name, isApp, secrets = {} }) => {
      const candidates = generatedPasswords({ secrets }).filter((variable) =>
        isPasswordFor(client, variable),
      );
      const server = candidates.find((variable) => !/ROOT/i.test(variable)) ?? candidates[0];
      if (server === undefined || (!isApp && candidates.includes(client))) return [];
      const message = `differs from ${server} of '${name}', because each is generated by itself`;
      const edit = isApp
        ? `write {app: ${name}, secret: ${server}}`
        : `remove ${server} from the container's 'secrets', and add '${server}: $(${client})' to its 'env',`;
      return appWarning(path, `secrets.${client}`, message, edit);
    }),
  );
}

/** Warns of ports, addresses and passwords with which one application cannot reach another. */
export const appConnectionTraps: Check = (settings) => {
  const entries = completeAppsOf(settings);
  const all = entries.map(({ app }) => app);
  return entries.flatMap((entry) => [
    ...portOfOtherProtocol(entry),
    ...unreachableHosts(entry, all),
    ...differentPasswords(entry, all),
  ]);
};
