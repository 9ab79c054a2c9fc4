import type { GroupDefinition } from "../../base/command/definition";
import type { Command, Invocation } from "../../stack/command";
import { featureCommand } from "./definition";

/* `hybrid login link` is `hybrid feature login link`. The help loads no feature, so these definitions are here. */

type ShortName = Pick<
  Command,
  "name" | "summary" | "details" | "arguments" | "options" | "examples"
>;

/** A feature gets `--from old` as the argument `from=old`. */
export const featureWords = (
  name: string,
  { args, options }: Pick<Invocation, "args" | "options">,
): readonly string[] => [
  ...name.split(" "),
  ...args,
  ...Object.entries(options).flatMap(([key, value]) =>
    key !== "stack" && typeof value === "string" ? `${key}=${value}` : [],
  ),
];

/** @param words the key of the feature and the verb, if the name differs */
const shortName = (definition: ShortName, words = definition.name): Command => ({
  ...featureCommand,
  arguments: [],
  details: `It needs the section hybrid:${definition.name.replace(/ .*/, "")}.`,
  ...definition,
  load: async () => {
    const { run } = await import("./run");
    return {
      run: (invocation: Invocation) =>
        run({ ...invocation, args: featureWords(words, invocation) }),
    };
  },
});

const dashboards = (key: string): Command =>
  shortName({
    name: `${key} dashboards`,
    summary: "write the dashboards to files, for another Grafana",
    examples: [`hybrid ${key} dashboards`],
  });

export const featureCommands: readonly (Command | GroupDefinition)[] = [
  { name: "login", summary: "the passwords and second factors of people" },
  shortName({
    name: "login link",
    summary: "print a link that sets the password of a person",
    details: "The link works once, and within 24 hours. Earlier links of the person stop working.",
    arguments: [{ name: "<username>", description: "or the email address in hybrid:login.people" }],
    examples: ["hybrid login link alice"],
  }),
  shortName({
    name: "login reset-factor",
    summary: "delete the second factors of a person who has lost one",
    details:
      "It also ends the person's sessions at Authentik. It needs the kubeconfig, and no login.",
    arguments: [{ name: "<username>", description: "or the email address in hybrid:login.people" }],
    examples: ["hybrid login reset-factor alice"],
  }),
  { name: "device", summary: "the devices with remote access" },
  shortName(
    {
      name: "device add",
      summary: "create the WireGuard configuration of a device, as a file and a QR code",
      details:
        "It adds the public key to hybrid:remoteAccess.devices. The next 'hybrid up' admits the device.",
      arguments: [{ name: "<name>", description: "such as alice-phone" }],
      options: {
        person: { value: "username", description: "its owner in hybrid:login.people" },
        role: { value: "role", choices: ["admin", "user"], description: "in place of --person" },
      },
      examples: [
        "hybrid device add laptop --role admin",
        "hybrid device add bob-phone --person bob",
      ],
    },
    "remoteAccess add",
  ),
  { name: "postgres", summary: "the backups of the databases" },
  shortName({
    name: "postgres backup",
    summary: "take a base backup of the databases now",
    examples: ["hybrid postgres backup"],
  }),
  shortName({
    name: "postgres restore",
    summary: "set databases back to a moment",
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
  }),
  { name: "monitoring", summary: "a test alert, and the dashboards" },
  shortName({
    name: "monitoring test",
    summary: "send a test alert, and report a receiver that refuses it",
    examples: ["hybrid monitoring test"],
  }),
  dashboards("monitoring"),
  { name: "telemetry", summary: "the dashboards" },
  dashboards("telemetry"),
];
