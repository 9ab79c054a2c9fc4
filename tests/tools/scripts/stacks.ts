import { stringify } from "yaml";
import { features } from "../../../platform/features";
import {
  completeNames,
  completeText,
  exampleInput,
  exampleNames,
  exampleText,
} from "../../support/examples";
import { exampleSections, type Sections } from "../../support/featureExamples";
import { everything } from "../../support/programGraph";
import { entries, login, nodes, safe, sharedStorage, smtp } from "../../support/readyMade";
import { merged, settingsInput } from "../../support/settings";

export const stackFile = (sections: Sections): string =>
  stringify(
    {
      config: Object.fromEntries(
        Object.entries(sections).map(([key, value]) => [`hybrid:${key}`, value]),
      ),
    },
    { aliasDuplicateObjects: false },
  );

const backup = { bucket: "backups", endpoint: "https://s3.example.org" };

const database = {
  name: "db",
  image: "mariadb:11.8",
  site: "home",
  user: 999,
  volumes: { "/var/lib/mysql": 1 },
};

const readyMade = (services: Sections): string => {
  const apps = [...entries.map(([use, entry]) => safe(use, entry, "login" in services)), database];
  return stackFile(settingsInput({ nodes, sharedStorage, apps, ...services }));
};

const largeServers = nodes.map((node) =>
  node.site === "vps" ? { ...node, serverType: "cpx51" } : node,
);
const dns = { ...everything.dns, zones: [{ name: "example.org", dnssec: true }] };
const apps = [
  { use: "gitlab", hostname: "gitlab.example.org", runner: true },
  {
    name: "two-users",
    image: "example.org/app:1",
    site: "home",
    user: 0,
    podSecurity: "baseline",
    volumes: { "/data": 1 },
    containers: [{ name: "helper", image: "example.org/helper:1", user: 1_000 }],
  },
];
const featureExamples = Object.values(features).map((feature) =>
  exampleSections(features, feature),
);

/** The stack files whose scripts are linted, by their titles. A script that only a setting renders needs a stack here. */
export const stacks: Readonly<Record<string, string>> = {
  ...Object.fromEntries(exampleNames.map((name) => [name, exampleText(name)])),
  ...Object.fromEntries(completeNames.map((name) => [`complete/${name}`, completeText(name)])),
  features: stackFile(
    settingsInput(
      featureExamples.reduce(merged, { ...everything, dns, apps, nodes: largeServers }),
    ),
  ),
  "ready-made": readyMade({}),
  "ready-made with services": readyMade({ login, smtp, backup }),
  share: stackFile({ ...exampleInput("machine"), sharedStorage: { node: "home-0" } }),
  "key holders": stackFile({
    ...exampleInput("vps"),
    vault: { flavor: "vault", unseal: { by: "shamir" } },
  }),
  "external Vault": stackFile({
    ...exampleInput("one-vm"),
    vault: { external: { url: "https://bao.example.net" } },
  }),
};
