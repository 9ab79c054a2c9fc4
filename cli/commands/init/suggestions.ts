import { stringify } from "yaml";
import { readyMadeEntries, type ReadyMadeName } from "../../../platform/readyMade/entries";
import { lanNodesOf, lanPortsFor } from "../../../platform/apps/model/lanAddress";
import { privateNameMessage } from "../../../config/checks/dns/privateNames";
import { factsOf } from "../../../platform/apps/model/readyMadeSettings";
import { topologyOf } from "../../../config/model/nodes/topology";
import { validate } from "../../../platform/settings/validate";
import { textOrEmpty, valueAt } from "../../../base/values";
import { features } from "../../../platform/features";

type Sections = Readonly<Record<string, unknown>>;

const lineOf = (value: object): string =>
  stringify(value, { collectionStyle: "flow", lineWidth: 0, flowCollectionPadding: false }).trim();

function ownDomainOf(sections: Sections): string | undefined {
  const [www] = [valueAt(sections, "gateway", "hostnames")].flat();
  const isPublic = privateNameMessage(textOrEmpty(www)) === undefined;
  return (isPublic && textOrEmpty(www).replace(/^www\./, "")) || undefined;
}

const domainOf = (sections: Sections): string => ownDomainOf(sections) ?? "example.org";

/** The entry of an application with an address in the LAN; undefined if no node at home runs applications. */
export function lanApp(use: ReadyMadeName, sections: Sections): object | undefined {
  const [first, second] = lanNodesOf(sections, {});
  const { port } = readyMadeEntries[use].settings(factsOf({ use }, {}));
  const ports = lanPortsFor(Number(port));
  const isAway =
    readyMadeEntries[use].database === "postgres" && topologyOf(sections).core === "vps";
  const places = {
    ...(second && { node: first?.name }),
    ...(isAway && { database: { site: "home" } }),
  };
  return first && { use, access: "home", ports, ...places };
}

function candidates(sections: Sections): readonly object[] {
  const inLan = (["jellyfin", "paperless"] as const).flatMap((use) => lanApp(use, sections) ?? []);
  if (ownDomainOf(sections) === undefined && inLan.length > 0) return inLan;
  const domain = domainOf(sections);
  const vaultwarden = { use: "vaultwarden", hostname: `passwords.${domain}` };
  // The default budget allows few volumes on a VPS.
  if (topologyOf(sections).bulkSite === "vps") {
    return [
      vaultwarden,
      { use: "website", hostname: `www.${domain}`, files: { "/public/index.html": "Hello" } },
    ];
  }
  return [
    vaultwarden,
    { use: "paperless", hostname: `papers.${domain}`, database: { site: "home" } },
    { use: "jellyfin", hostname: `media.home.${domain}`, access: "home" },
  ];
}

/** A section `hybrid:apps` as comments, with those examples that pass the checks in this stack. */
export function suggestedApps(sections: Sections): readonly string[] {
  const written = (sections["apps"] ?? []) as readonly object[];
  const apps: object[] = [];
  for (const app of candidates(sections)) {
    const all = [...written, ...apps, app];
    if (validate({ ...sections, apps: all }, features).settings) apps.push(app);
  }
  if (apps.length === 0) return [];
  return [
    "  # To add applications, remove the # from the next lines, and run 'hybrid up'. docs/applications/ready-made.md lists all.",
    // No space follows the sign, so its removal leaves the right indentation.
    ...(written.length > 0 ? [] : ["  #hybrid:apps:"]),
    ...apps.map((app) => `  #  - ${lineOf(app)}`),
  ];
}

/** A section `hybrid:login` as a comment, if it passes the checks in this stack. */
export function suggestedLogin(sections: Sections): readonly string[] {
  const email = valueAt(sections, "certificates", "email");
  const login = {
    hostname: `login.${domainOf(sections)}`,
    people: [{ username: "me", email, groups: ["admins"] }],
  };
  if (!validate({ ...sections, login }, features).settings) return [];
  return [
    "  # One login for applications and kubectl, with a second factor for administrators: docs/features/login.md",
    `  #hybrid:login: ${lineOf(login)}`,
  ];
}
