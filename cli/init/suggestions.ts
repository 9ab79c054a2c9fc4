import { stringify } from "yaml";
import { privateNameMessage } from "../../config/checks/appHostnames";
import { topologyOf } from "../../config/planning/topology";
import { validate } from "../../config/validate";
import { textOrEmpty, valueAt } from "../../config/values";
import { features } from "../../features";

type Sections = Readonly<Record<string, unknown>>;

function candidates(sections: Sections): readonly object[] {
  const [www] = [valueAt(sections, "gateway", "hostnames")].flat();
  const isPublic = privateNameMessage(textOrEmpty(www)) === undefined;
  const domain = (isPublic && textOrEmpty(www).replace(/^www\./, "")) || "example.org";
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
  const lineOf = (app: object): string =>
    stringify(app, { collectionStyle: "flow", lineWidth: 0, flowCollectionPadding: false }).trim();
  return [
    "  # Applications: remove the # from the next lines, and run 'hybrid up'. docs/ready-made.md lists all.",
    "  # hybrid:apps:",
    ...apps.map((app) => `  #   - ${lineOf(app)}`),
  ];
}
