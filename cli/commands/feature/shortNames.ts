import type { GroupDefinition, Needs } from "../../base/command/definition";
import { type Command, defineCommand } from "../../stack/command";
import { withSection } from "../../stack/featureCommand";

/* The commands of features. The help loads no feature, so their definitions are here. */

const common = (key: string) =>
  ({
    stack: true,
    details: `It needs the section hybrid:${key}.`,
    needs: (): Needs => ({ tools: ["pulumi"], passphrase: "stored" }),
  }) as const;

const login = () => import("../../../platform/features/login/command");
const monitoring = () => import("../../../platform/features/monitoring/command");
const postgres = () => import("../../../platform/features/postgres/command");
const remoteAccess = () => import("../../../platform/features/remoteAccess/command");

const dashboards = (key: string): Command =>
  defineCommand({
    ...common(key),
    name: `${key} dashboards`,
    summary: "write the dashboards to files, for another Grafana",
    examples: [`hybrid ${key} dashboards`],
    load: async () => withSection(key, (await monitoring()).writeDashboards),
  });

export const featureCommands: readonly (Command | GroupDefinition)[] = [
  { name: "login", summary: "the passwords and second factors of people" },
  defineCommand({
    ...common("login"),
    name: "login link",
    summary: "print a link that sets the password of a person",
    details:
      "The link works once, and within 24 hours. The person's password, sessions, tokens and earlier links at Authentik end at once.",
    arguments: [{ name: "<username>", description: "or the email address in hybrid:login.people" }],
    examples: ["hybrid login link alice"],
    load: async () => withSection("login", (await login()).printLink),
  }),
  defineCommand({
    ...common("login"),
    name: "login reset-factor",
    summary: "delete the second factors of a person who has lost one",
    details:
      "It also ends the person's sessions and tokens at Authentik. It needs the kubeconfig, and no login.",
    arguments: [{ name: "<username>", description: "or the email address in hybrid:login.people" }],
    examples: ["hybrid login reset-factor alice"],
    load: async () => withSection("login", (await login()).resetFactor),
  }),
  { name: "device", summary: "the devices with remote access" },
  defineCommand({
    ...common("remoteAccess"),
    name: "device add",
    summary: "create the WireGuard configuration of a device, as a file and a QR code",
    details:
      "It adds the public key to hybrid:remoteAccess.devices. The next 'hybrid up' admits the device.",
    arguments: [{ name: "<name>", description: "such as alice-phone" }],
    options: {
      person: { value: "username", description: "its owner in hybrid:login.people" },
      role: { value: "role", choices: ["admin", "user"], description: "in place of --person" },
    },
    examples: ["hybrid device add laptop --role admin", "hybrid device add bob-phone --person bob"],
    load: async () => withSection("remoteAccess", (await remoteAccess()).addDevice),
  }),
  { name: "postgres", summary: "the backups of the databases" },
  defineCommand({
    ...common("postgres"),
    name: "postgres backup",
    summary: "take a base backup of the databases now",
    details: "It needs an application with a database, or the section hybrid:postgres.",
    examples: ["hybrid postgres backup"],
    load: async () => withSection("postgres", (await postgres()).backUpDatabases),
  }),
  defineCommand({
    ...common("postgres"),
    name: "postgres restore",
    summary: "restore databases to a moment",
    details: "It asks first, and keeps the current databases under other names.",
    arguments: [
      {
        name: "<moment>",
        description: "a time with its zone, a day in UTC for its end, or latest",
      },
      { name: "[app...]", description: "by default all applications with a database" },
    ],
    options: {
      from: { value: "prefix", description: "the backups of a former backup.prefix" },
      image: { value: "image", description: "the image that the cluster had before its upgrade" },
    },
    examples: [
      "hybrid postgres restore 2026-11-21T14:30+01:00 wiki",
      "hybrid postgres restore latest wiki --from postgres",
    ],
    load: async () => withSection("postgres", (await postgres()).restoreDatabases),
  }),
  { name: "monitoring", summary: "a test alert, and the dashboards" },
  defineCommand({
    ...common("monitoring"),
    name: "monitoring test",
    summary: "send a test alert, and report a receiver that refuses it",
    examples: ["hybrid monitoring test"],
    load: async () => withSection("monitoring", (await monitoring()).testAlerts),
  }),
  dashboards("monitoring"),
  { name: "telemetry", summary: "the dashboards" },
  dashboards("telemetry"),
];
