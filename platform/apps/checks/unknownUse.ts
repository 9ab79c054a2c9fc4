import { readyMadeEntries } from "../../readyMade/entries";
import { editFix, entryEditFix, settingFix } from "../../../config/problems/fix";
import { nearest } from "../../../base/nearest";
import { formatValue, type Problem } from "../../../config/problems/problem";

/** Programs that a section with another name installs. */
const programs: Readonly<Record<string, readonly string[]>> = {
  buckets: ["minio", "seaweedfs"],
  dns: ["powerdns"],
  gitops: ["flux", "fluxcd"],
  inference: ["ollama"],
  login: ["authentik", "keycloak"],
  monitoring: ["alertmanager", "grafana", "loki", "prometheus"],
  postgres: ["postgresql"],
  serverless: ["knative"],
  vault: ["openbao"],
};

/** The entry with a similar name, or with an image of this name. */
function meantEntry(name: string): string | undefined {
  const entries = Object.entries(readyMadeEntries);
  const [ofImage] =
    entries.find(([, { repositories }]) =>
      repositories.some((repository) => `/${repository}`.endsWith(`/${name}`)),
    ) ?? [];
  return ofImage ?? nearest(name, Object.keys(readyMadeEntries));
}

/**
 * The problem of a `use` that names no ready-made application.
 *
 * @param app the path of its entry
 * @param sections the keys of all sections
 */
export function unknownUse(app: string, written: string, sections: readonly string[]): Problem {
  const path = `${app}.use`;
  const name = written.trim().toLowerCase();
  const got = `expected a ready-made application, got ${formatValue(written)}`;
  const section = sections.find((key) => key === name || programs[key]?.includes(name));
  if (section !== undefined) {
    const way =
      section === "postgres"
        ? "add 'database: postgres' to the application that needs one (docs/applications/data.md#postgresql)"
        : `use the section hybrid:${section} (docs/reference/configuration.md)`;
    const message = `${got}; hybrid:${section} provides that`;
    return { path, message, ...entryEditFix(`remove hybrid:${app}, and ${way}`) };
  }
  const meant = meantEntry(name);
  if (meant !== undefined) {
    return { path, message: `${got}; did you mean "${meant}"?`, ...settingFix(path, meant) };
  }
  return {
    path,
    message: `${got}; these exist: ${Object.keys(readyMadeEntries).join(", ")}`,
    ...editFix(
      `choose one of them, or replace 'use' by 'name' and 'image' at hybrid:${app}; 'hybrid import' reads a compose file`,
    ),
  };
}
