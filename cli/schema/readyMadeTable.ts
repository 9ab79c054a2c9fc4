import { readyMadeEntries } from "../../platform/readyMade/entries";
import type { ReadyMade } from "../../platform/readyMade/entry";
import { imageVersion } from "../../platform/apps/images/version";
import type { AppSettings } from "../../platform/apps/section";
import { completeAppIn, sidecarsOf } from "../../platform/apps/model/apps";
import { factsOf, loginModeOf } from "../../platform/apps/model/readyMadeSettings";
import { withTable } from "./markdownTable";

export const readyMadePage = "docs/applications/ready-made.md";

function rowOf([use, entry]: readonly [string, ReadyMade]): readonly string[] {
  const { title, purpose, database, login, openToStrangers, tested = "never started" } = entry;
  const written = { name: use, use, hostname: "app.example.org", database };
  const app = completeAppIn({}, written as AppSettings);
  const memoryMiB = sidecarsOf(app).reduce(
    (sum, sidecar) => sum + sidecar.memoryMiB,
    app.memoryMiB,
  );
  const mode = loginModeOf(login);
  const withoutLogin = mode === "proxy" ? "proxy, required" : "none; not public";
  return [
    `\`${use}\``,
    `${title}: ${purpose}`,
    imageVersion(app.image).replace(/^([0-9a-f]{7})[0-9a-f]{33}$/, "$1…"),
    String(memoryMiB),
    Object.entries(app.volumes)
      .map(([path, sizeGiB]) => `\`${path}\` ${sizeGiB}`)
      .join(", "),
    database === undefined ? "" : "yes",
    openToStrangers === undefined ? (mode ?? "") : withoutLogin,
    entry.lanObstacle?.(factsOf({ use }, {})) === undefined ? String(app.port) : "needs a domain",
    tested,
  ];
}

/** The page of the ready-made applications with their current table. */
export const withReadyMadeTable = (): string =>
  withTable(
    readyMadePage,
    [
      "`use`",
      "application",
      "version",
      "memory, MiB",
      "volumes, GiB",
      "PostgreSQL",
      "login",
      "port in the LAN",
      "tested",
    ],
    Object.entries<ReadyMade>(readyMadeEntries)
      .toSorted(([first], [second]) => (first < second ? -1 : 1))
      .map(rowOf),
  );
