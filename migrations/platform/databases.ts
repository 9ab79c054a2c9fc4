import type { ReadyMade } from "../../platform/readyMade/entry";
import { gitea } from "../../platform/readyMade/gitea";
import { appSchema } from "../../platform/apps/section";
import { cleanForm } from "../../config/sections/values/cleanForm";
import { editFix } from "../../config/problems/fix";
import { type JsonObject, textAt, valueAt } from "../../base/json";
import { entryOf, factsOf } from "../../platform/apps/model/readyMadeSettings";
import type { Problem } from "../../config/problems/problem";
import type { ReadState } from "../../base/pulumi/cli";
import { isRecord } from "../../base/values";

/*
 * `use: gitea` once meant SQLite, and now means PostgreSQL. No step writes `database: false`, because CI would
 * discard the edit of the stack file. Only the state tells an existing application from a new
 * one: the component of one with a database has the input `database`.
 */

/** Whether a release deployed this ready-made application without the database that it has now. */
export const wasReleasedWithoutDatabase = (entry: ReadyMade | undefined): boolean =>
  entry === gitea;

type Sections = Readonly<Record<string, unknown>>;

function isDeployedWithoutDatabase(resources: readonly JsonObject[], name: string): boolean {
  const namespace = resources.find(
    (resource) =>
      textAt(resource, "urn").includes("hybrid:app:App$kubernetes:core/v1:Namespace::") &&
      textAt(resource, "inputs", "metadata", "name") === name,
  );
  const app = namespace && resources.find(({ urn }) => urn === namespace["parent"]);
  return app !== undefined && valueAt(app, "inputs", "database") !== true;
}

const appsIn = ({ apps }: Sections): readonly unknown[] => (Array.isArray(apps) ? apps : []);

/** The entries whose database depends on the state. */
const undecidedApps = (sections: Sections) =>
  appsIn(sections).flatMap((written, index) => {
    if (!isRecord(written) || written["use"] === undefined || written["database"] !== undefined)
      return [];
    const app = cleanForm(appSchema, written) as { readonly use: string; readonly name?: string };
    const entry = entryOf(app);
    if (entry === undefined || !wasReleasedWithoutDatabase(entry)) return [];
    if (entry.hasOwnDatabase?.(factsOf(app, {}))) return [];
    return [{ index, title: entry.title, name: app.name ?? app.use }];
  });

/** For a failed offline preview, whose cause can be the memory, the cost or the namespace of PostgreSQL. */
export const notesWithoutState = (sections: Sections): readonly string[] =>
  undecidedApps(sections).map(
    ({ index, title, name }) =>
      `this preview has no state, so it plans '${name}' as a new ${title}, with PostgreSQL. If yours has SQLite, add 'database: false' at hybrid:apps[${index}]`,
  );

/**
 * Adds `database: false` to each ready-made application that was deployed before its entry had a database, or
 * may have been. It reads the state only for such entries.
 *
 * @returns also a warning for each; an error if the state cannot be read
 */
export function withDeployedDatabases(
  sections: Sections,
  readState: ReadState,
): { readonly sections: Sections; readonly problems: readonly Problem[] } {
  const undecided = undecidedApps(sections);
  if (undecided.length === 0) return { sections, problems: [] };
  const resources = readState();
  const kept = undecided.filter(
    ({ name }) => resources === undefined || isDeployedWithoutDatabase(resources, name),
  );
  const problems = kept.map(({ index, title, name }): Problem => {
    const path = `apps[${index}]`;
    if (resources === undefined) {
      return {
        path: `${path}.database`,
        message: `is missing, expected it because 'pulumi stack export' fails: only the state shows which database '${name}' has`,
        ...editFix(
          `add 'database: false' for a ${title} with SQLite, or else 'database: postgres', at hybrid:${path}`,
        ),
      };
    }
    return {
      path,
      message: `'${name}' keeps its database and its volume sizes. A new ${title} gets PostgreSQL, and so would this one in a rebuilt cluster`,
      ...editFix(`add 'database: false' at hybrid:${path}`),
      isWarning: true,
    };
  });
  const apps = appsIn(sections).map((app, index) =>
    kept.some((keptApp) => keptApp.index === index) ? { ...(app as object), database: false } : app,
  );
  return { sections: { ...sections, apps }, problems };
}
