import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { statusScreen } from "../../../cli/health/status/screen";
import { root } from "../../../base/root";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { screensStackFile } from "../../support/quotedScreens";
import { pageBlock } from "../../support/readme";
import { ago, StatusCluster } from "../../support/statusCluster";
import { appObjects } from "../backups/cluster";

/** Without the widths of columns, and the versions, which the catalogue raises. */
const linesOf = (screen: string): readonly string[] =>
  screen
    .split("\n")
    .map((line) => line.replaceAll(/\b\d+\.\d+\.\d+ /g, " ").replaceAll(/ +/g, " "));

it("the manual shows lines of the status of a crashing application", async () => {
  const settings = parseSettings(screensStackFile(), "main", undefined, root, features);
  const api = new StatusCluster(settings);
  for (const [path, object] of appObjects(settings)) {
    const [, namespace] = /namespaces\/(\w+)\/cronjobs\/backup$/.exec(path) ?? [];
    if (namespace !== undefined)
      api.set("cronJobs", `${namespace}/backup`, object, {
        status: { lastSuccessfulTime: ago(9 * 3_600) },
      });
  }
  api.fail("wiki/wiki", {
    state: { waiting: { reason: "CrashLoopBackOff" } },
    lastState: { terminated: { exitCode: 1, reason: "Error" } },
  });
  api.logs.set("wiki", "WIKI_TITLE is not set");
  const { report } = await statusThrough(api, { stack: "main", settings });
  const documented = pageBlock(
    "docs/operate/everyday.md#an-application-is-down",
    "text",
    "WIKI_TITLE",
  );
  const shown = linesOf(documented).filter((line) => line !== "…");
  expect(shown.length).toBeGreaterThan(5);
  expect(linesOf(statusScreen(report))).toEqual(expect.arrayContaining(shown));
});
