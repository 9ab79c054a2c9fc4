import type { App } from "../model/apps";
import { type AppContainer, containersOf } from "../model/containers";
import { mountsOf } from "../model/paths";
import { lostPlaceOf } from "../../backups/model/databaseServers";
import { dumpSteps } from "../../backups/model/dumpSteps";
import { isPostgres } from "../images/knownImages";
import { appFinding } from "../../../config/problems/finding";
import { textFix } from "../../../config/problems/fix";
import type { Problem } from "../../../config/problems/problem";
import { completeAppsOf, keyIn } from "./appEntries";
import type { Check } from "../../../config/checks/common/check";

/** `initdb` refuses the root of a volume, and cannot change the mode of a scratch directory. */
const pgdataEdit = (container: AppContainer, root: string): string =>
  `set 'PGDATA: ${root}/pgdata' in '${keyIn(container, "env")}'`;

/** It changes the path of no volume, because the plan guard refuses to delete a claim. */
function editsFor(app: App, container: AppContainer, root: string): readonly [string, string] {
  const further = [
    ...(container.mounts ? [`mount it in '${keyIn(container, "mounts")}'`] : []),
    ...(isPostgres(container) ? [pgdataEdit(container, root)] : []),
  ];
  const own = mountsOf(app, container).find(
    ({ target, source }) =>
      source?.key === "volumes" && /^\/(var\/lib\/postgresql|home\/postgres)/.test(target),
  );
  return [
    isPostgres(container) && own !== undefined
      ? pgdataEdit(container, own.target)
      : [`add '${root}: <GiB>' to 'volumes'`, ...further].join(", and "),
    [`add '${root}' to 'scratch'`, ...further].join(", and "),
  ];
}

/** Each edit restarts the server, so the fix starts with a dump. */
function problemsOf(path: string, app: App, container: AppContainer): readonly Problem[] {
  const place = lostPlaceOf(app, container);
  if (place === undefined) return [];
  const { name, image, role, mounts } = container;
  // PGDATA works with the image of each version.
  const anyRoot = isPostgres(container) ? "/var/lib/postgresql/data" : "<its data directory>";
  const [keep, discard] = editsFor(app, container, place.root ?? anyRoot);
  const steps = [
    "if it runs, save its data first, because the edit restarts it. If it is new, make only the edit of step 3.",
    ...dumpSteps(
      { app: app.name, container: name, image },
      `edit '${app.name}': ${keep}. Deploy that`,
      "<stack>",
    ),
    `If you can afford to lose its data at each restart, ${discard} instead.`,
  ];
  return [
    {
      path: `${path}.${mounts ? keyIn(container, "mounts") : "volumes"}`,
      message: `expected the database of '${app.name}' on a volume, got ${place.directory ?? "none"}, so each restart loses its data, and no backup has it`,
      ...textFix(steps.join("\n      ")),
      finding: appFinding(
        "databases-are-on-volumes",
        app.name,
        role === "main" ? undefined : `container '${name}'`,
      ),
    },
  ];
}

/** Refuses a known database whose data is on no volume, and in no scratch directory. */
export const databaseVolumes: Check = (settings) =>
  completeAppsOf(settings).flatMap(({ path, app }) =>
    containersOf(app).flatMap((container) => problemsOf(path, app, container)),
  );
