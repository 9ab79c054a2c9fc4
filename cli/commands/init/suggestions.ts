import { stringify } from "yaml";
import { privateNameMessage } from "../../../config/checks/appHostnames";
import { topologyOf } from "../../../config/planning/topology";
import { validate } from "../../../config/validate";
import { textOrEmpty, valueAt } from "../../../config/values";
import { features } from "../../../features";

type Sections = Readonly<Record<string, unknown>>;

const lineOf = (value: object): string =>
  stringify(value, { collectionStyle: "flow", lineWidth: 0, flowCollectionPadding: false }).trim();

function domainOf(sections: Sections): string {
  const [www] = [valueAt(sections, "gateway", "hostnames")].flat();
  const isPublic = privateNameMessage(textOrEmpty(www)) === undefined;
  return (isPublic && textOrEmpty(www).replace(/^www\./, "")) || "example.org";
}

function candidates(sections: Sections): readonly object[] {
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
  const apps: object[] = [];
  for (const app of candidates(sections)) {
    if (validate({ ...sections, apps: [...apps, app] }, features).settings) apps.push(app);
  }
  if (apps.length === 0) return [];
  return [
    "  # Applications: remove the # from the next lines, and run 'hybrid up'. docs/ready-made.md lists all.",
    "  # hybrid:apps:",
    ...apps.map((app) => `  #   - ${lineOf(app)}`),
  ];
}

/** A section `hybrid:login` as a comment, if it passes the checks in this stack. */
export function suggestedLogin(sections: Sections): readonly string[] {
  const email = valueAt(sections, "certificates", "email");
  const login = {
    hostname: `login.${domainOf(sections)}`,
    secondFactor: "admins",
    people: [{ username: "me", email, groups: ["admins"] }],
  };
  if (!validate({ ...sections, login }, features).settings) return [];
  return [
    "  # One login for applications and kubectl, with a second factor for administrators: docs/login.md",
    `  # hybrid:login: ${lineOf(login)}`,
  ];
}
