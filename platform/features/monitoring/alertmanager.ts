import { stringify } from "yaml";
import type { CoreSettings } from "../../../config/sections/settings";
import { smtpOf } from "../../mail/section";
import { smtpPasswordKey } from "../../../config/names/coreSecrets";
import { coreAlerts, heartbeatName, testName } from "./alerts";
import { type Monitoring, urlSecrets } from "./schema";

/** The Secret with the configuration. It contains the URLs of the receivers. */
export const alertmanagerSecret = { name: "alertmanager", key: "alertmanager.yaml" } as const;

/** @throws Error that does not show the value */
function urlIn(secrets: Readonly<Record<string, string>>, key: string): URL {
  const url = URL.parse(secrets[key]?.trim() ?? "");
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  const message = `hybrid:${key}: expected a URL that begins with https:// or http://, got another text (not shown). Fix: hybrid secret set ${key}`;
  // The SDK prints the stack trace of an error in `apply`.
  throw Object.assign(new Error(message), { stack: message });
}

function emailConfigs(
  to: readonly string[],
  core: CoreSettings,
  password: string | undefined,
): readonly object[] {
  const smtp = smtpOf(core);
  if (smtp === undefined || to.length === 0) return [];
  const { host, port, security, username, from } = smtp;
  const subject = `[${core.cluster.name}] {{ .Status }}: {{ .CommonLabels.alertname }}`;
  return [
    {
      to: to.join(", "),
      from,
      smarthost: `${host}:${port}`,
      require_tls: security === "starttls",
      // Alertmanager otherwise decides by the port.
      ...((security === "tls") !== (port === 465) && { force_implicit_tls: security === "tls" }),
      ...(username !== undefined && { auth_username: username, auth_password: password }),
      headers: { Subject: subject },
      html: "",
      text: "{{ range .Alerts }}{{ .Status }}: {{ .Annotations.summary }}\n{{ end }}\n{{ .CommonAnnotations.description }}\n",
      send_resolved: true,
    },
  ];
}

/** ntfy refuses a message above 4 KiB. Its own template prints the URL of each alert, which contains the rule. */
const ntfyMessage = [
  '{{range .alerts}}{{.status}}: {{printf "%.300s" (or .annotations.summary .labels.alertname)}}\n{{end}}',
  "{{with .truncatedAlerts}}and {{.}} more\n{{end}}",
  '{{with .commonAnnotations.description}}{{printf "%.300s" .}}{{end}}',
].join("");

/** ntfy also limits the request, in some releases to 32 KiB, and the rules of backups name each application. */
function ntfyAlertCount(core: CoreSettings): number {
  const longest = Math.max(...coreAlerts(core).map(({ expr }) => encodeURIComponent(expr).length));
  return Math.max(1, Math.min(10, Math.floor(30_000 / (longest + 1_500))));
}

const named = (...names: readonly string[]): string => `alertname=~"${names.join("|")}"`;

/** One cause sends one message. */
const inhibitions = [
  { source_matchers: [named("SiteDown")], target_matchers: [named("NodeDown")], equal: ["site"] },
  { source_matchers: [named("SiteDown", "NodeDown")], target_matchers: [named("PrometheusDown")] },
  {
    source_matchers: [named("BackupTooOld")],
    target_matchers: [named("BackupFailed")],
    equal: ["backup"],
  },
  {
    source_matchers: [named("NodeDown")],
    target_matchers: [named("NodeNotReady", "GpuGone")],
    equal: ["node"],
  },
];

/** @param secrets the values of those that the section needs, by key */
export function alertmanagerConfiguration(
  { email = [], mute = [], ...enabled }: Monitoring["alerts"],
  core: CoreSettings,
  secrets: Readonly<Record<string, string>>,
): string {
  const webhooks = (name: keyof typeof urlSecrets, settings: object): readonly object[] => {
    if (enabled[name] !== true) return [];
    const url = urlIn(secrets, urlSecrets[name]);
    const { searchParams: query } = url;
    if (name === "ntfy" && (query.get("template") ?? "alertmanager") === "alertmanager") {
      query.set("template", "yes");
      query.set("message", ntfyMessage);
      const title = `[${core.cluster.name}] {{.status}}: {{.commonLabels.alertname}}`;
      if (!query.has("title")) query.set("title", title);
    }
    return [{ url: url.href, ...settings }];
  };
  const route = (names: readonly string[], settings: object) => ({
    matchers: [named(...names)],
    ...settings,
  });
  const atOnce = { group_wait: "0s", group_by: ["..."] };
  return stringify({
    route: {
      receiver: "owner",
      group_by: ["alertname"],
      group_wait: "30s",
      group_interval: "1m",
      repeat_interval: "12h",
      routes: [
        route([heartbeatName], { ...atOnce, receiver: "heartbeat", repeat_interval: "90s" }),
        route([testName], atOnce),
        ...(mute.length > 0 ? [route(mute, { receiver: "nobody" })] : []),
      ],
    },
    inhibit_rules: inhibitions,
    receivers: [
      {
        name: "owner",
        email_configs: emailConfigs([email].flat(), core, secrets[smtpPasswordKey]),
        webhook_configs: [
          ...webhooks("ntfy", { max_alerts: ntfyAlertCount(core) }),
          ...webhooks("webhook", {}),
        ],
      },
      { name: "heartbeat", webhook_configs: webhooks("heartbeat", { send_resolved: false }) },
      { name: "nobody" },
    ],
  });
}
