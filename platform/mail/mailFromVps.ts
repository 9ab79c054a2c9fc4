import { changesFix } from "../../config/problems/fix";
import { containersOf } from "../apps/model/containers";
import type { App } from "../apps/model/apps";
import { scopeOf } from "../../config/model/dns/recordTargets";
import type { Problem } from "../../config/problems/problem";
import { appWarning, completeAppsOf, keyIn } from "../apps/checks/appEntries";
import type { AppEntry } from "../apps/model/validEntries";
import type { Check, PartialSettings } from "../../config/checks/common/check";
import { unreachableServer } from "../../config/checks/common/unreachableServer";

/** Hetzner blocks outgoing connections to them, until it grants a request of the account. */
const blockedPorts: readonly number[] = [25, 465];
const submissionPort = 587;
const request = "ask Hetzner to unblock the port";

const blocked = (port: number, senders: string): string =>
  `expected a port that a VPS can connect to, got ${port}; Hetzner blocks it by default, so no mail of ${senders} arrives`;

/** Whether a connection to a host passes Hetzner's filter. One to a pod or a Service does not. */
function isOutside(host: string, { apps = [] }: PartialSettings): boolean {
  const isApp = apps.some((app) => host === `${app?.name ?? ""}.${app?.name ?? ""}`);
  return !isApp && !/^[^.]+$|^127\.|\.svc(\.|$)/.test(host) && scopeOf(host) === "public";
}

function relayProblems(settings: PartialSettings, apps: readonly App[]): readonly Problem[] {
  const { host, port = submissionPort, security } = settings.smtp ?? {};
  const senders = [
    ...(settings.features ?? []).flatMap(({ plan }) => plan.mailSenders ?? []),
    ...apps.filter(({ smtp }) => smtp === true),
  ].filter(({ site }) => site === "vps");
  const [first] = senders;
  if (host === undefined || first === undefined) return [];
  if (!blockedPorts.includes(port) || !isOutside(host, settings)) {
    return unreachableServer("smtp.host", host, settings, first);
  }
  const path = "smtp.port";
  const message = blocked(port, [...new Set(senders.map(({ name }) => name))].join(", "));
  const changes = [
    { path, value: submissionPort },
    ...(security === "tls" ? [{ path: "smtp.security", value: "starttls" }] : []),
  ];
  return [{ path, message, ...changesFix(changes, request), isWarning: true }];
}

/** The mail server in a variable: `smtps://host`, `SMTP_HOST: host:465`, or `SMTP_PORT` beside `SMTP_HOST`. */
function serverIn(
  variable: string,
  env: Readonly<Record<string, string | number | boolean>>,
): { readonly host: string; readonly port: number } | undefined {
  const value = String(env[variable]);
  const url = /^smtp[\w+]*:\/\//.test(value) ? URL.parse(value) : null;
  if (url !== null) {
    return { host: url.hostname, port: Number(url.port || (url.protocol === "smtps:" ? 465 : 0)) };
  }
  if (!/SMTP|MAIL/i.test(variable)) return undefined;
  const [, named, port] = /^(?:([\w.-]+):)?(\d+)$/.exec(value) ?? [];
  const hostKey = Object.keys(env).find(
    (key) =>
      key !== variable &&
      key.toUpperCase().replace(/(HOST(NAME)?|SERVER|ADDR(ESS)?)$/, "PORT") ===
        variable.toUpperCase(),
  );
  const host = named ?? (hostKey === undefined ? undefined : String(env[hostKey]));
  return host === undefined ? undefined : { host, port: Number(port) };
}

/** The message shows only the port, because a URL can contain a password. */
const variableProblems = (
  { path, app }: AppEntry<App>,
  settings: PartialSettings,
): readonly Problem[] =>
  containersOf(app).flatMap(({ key, env = {} }) =>
    Object.keys(env).flatMap((variable) => {
      const server = serverIn(variable, env);
      if (!server || !blockedPorts.includes(server.port) || !isOutside(server.host, settings))
        return [];
      const edit = `use port ${submissionPort} with STARTTLS, unless Hetzner has unblocked port ${server.port} at your request,`;
      return appWarning(
        path,
        keyIn({ key }, `env.${variable}`),
        blocked(server.port, app.name),
        edit,
      );
    }),
  );

/** Warns of a mail server that a sender on a VPS does not reach. */
export const mailFromVps: Check = (settings) => {
  const entries = completeAppsOf(settings).filter(
    ({ app }) => app.site === "vps" && app.vpn === undefined,
  );
  return [
    ...relayProblems(
      settings,
      entries.map(({ app }) => app),
    ),
    ...entries.flatMap((entry) => variableProblems(entry, settings)),
  ];
};
