import { mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { Browser } from "playwright-core";
import type { ClusterMap } from "../../../../cli/commands/map/model";
import { clusterMap } from "../../../../cli/commands/map/page";
import { readCluster } from "../../../../cli/commands/map/readCluster";
import { type Scenario, scenariosOf } from "../../../../cli/commands/map/scenarios";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { Outages } from "../../../../simulation/outages";
import { exampleNames, exampleText } from "../../../support/examples";
import { findChromium, withBrowser } from "../../harness/browser";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { stack } from "../../harness/owner";
import { checkClicks, checkKeyboard, checkLooks, checkPrint, onPage } from "./pageChecks";
import { settingsOfText, showcaseText } from "./showcase";
import { failureOf } from "../../harness/missing";

const markupText = `</td></script><img src="x" onerror='document.title="ran"'> &amp; "é" \u2028`;

async function checkPages(context: DrillContext, browser: Browser): Promise<void> {
  const settings = settingsOfText(showcaseText());
  const maps = [settings, ...exampleNames.map((name) => settingsOfText(exampleText(name)))];
  for (const map of maps.map((one) => clusterMap(one))) {
    await context.step(`the page of ${map.settings.cluster.name}`, () =>
      onPage(context, browser, map, async (page) => {
        await checkClicks(context, page, map);
        await checkLooks(context, page);
      }),
    );
  }
  await context.step("keyboard and print", () =>
    onPage(context, browser, clusterMap(settings), async (page) => {
      await checkKeyboard(context, page);
      await checkPrint(context, page);
    }),
  );
  const port = { protocol: "tcp", port: 25, description: markupText } as const;
  const network = { ...settings.network, publishedPorts: [port] };
  await context.step("markup in the stack file", () =>
    onPage(context, browser, clusterMap({ ...settings, network }), async (page) => {
      const cell = page.locator("tr", { hasText: "25/tcp" }).locator("td").last();
      context.check("it stays text", await cell.textContent(), markupText);
      context.check("it creates no element", await page.locator("img").count(), 0);
    }),
  );
}

/** The applications and services that are in a state, by name. */
const inState = (
  { workloads }: ClusterMap,
  scenario: Scenario | undefined,
  state: string,
): string[] =>
  workloads
    .filter(({ kind }, index) => kind !== "system" && scenario?.workloads[index]?.state === state)
    .map(({ name }) => name)
    .sort();

const servicesOf = (scenario: Scenario | undefined): readonly string[] =>
  scenario?.services
    .filter(({ name }) => name !== "Applications")
    .map(({ name, state }) => `${name} ${state}`) ?? [];

/** Runs `hybrid map`. @returns the page */
async function runMap(context: DrillContext): Promise<string> {
  const owner = await context.stage.owner();
  const { stdout, output } = await owner.hybrid(["map"]);
  const file = path.join(owner.project, `dist/map/${stack}.html`);
  context.check("'hybrid map' prints the path", stdout.trim() || output, file);
  context.check("its warnings", output.match(/^warning: the map.*/gm) ?? [], []);
  return readFileSync(file, "utf8");
}

async function checkCluster(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const stackFile = lab.adopt(showcaseText());
  const settings = lab.adopted ?? settingsOfText(stackFile);
  const cluster = await context.step("deployment", () => stage.cluster(stackFile, []));
  const read = async (): Promise<ClusterMap> => {
    const connection = Connection.fromKubeconfig(cluster.adminKubeconfig());
    const objects = await readCluster(connection).finally(() => {
      connection.close();
    });
    return clusterMap(settings, objects);
  };
  const before = await read();
  const [live, planned] = [scenariosOf(before), scenariosOf(clusterMap(settings))];
  await context.step("the estimate beside the cluster", async () => {
    context.check("services in each failure", live.map(servicesOf), planned.map(servicesOf));
    const estimate = clusterMap(settings);
    const names = inState(estimate, planned[0], "up");
    context.check(
      "workloads that only the estimate has",
      names.filter((name) => !inState(before, live[0], "up").includes(name)),
      [],
    );
    context.check(
      "the page is from the cluster",
      (await runMap(context)).includes("<h2>Now</h2>"),
      true,
    );
  });
  // The first is the node of the kubeconfig's current context.
  const victims = [
    "vps-0",
    ...before.workloads
      .filter(({ app }) => app === "wiki")
      .flatMap(({ pods }) => pods[0]?.node ?? []),
  ];
  for (const node of victims) {
    await context.step(`without ${node}`, async () => {
      await stage.cluster();
      const map = await read();
      const forecast = scenariosOf(map).find(({ id }) => id === `node-${node}`);
      const down = inState(map, forecast, "down");
      const expected = { services: servicesOf(forecast), down };
      context.measure(
        "forecast",
        `down: ${expected.down.join(", ")}; restarts: ${inState(map, forecast, "moves").join(", ")}`,
      );
      const outages = new Outages(lab.world);
      outages.begin({ kind: "machineDown", machine: cluster.machine(node).id });
      const moved = inState(map, forecast, "moves");
      await context.eventually(
        "the cluster does what the map forecast",
        { ...expected, moved },
        async () => {
          const after = await read();
          const [now] = scenariosOf(after);
          const running = inState(after, now, "up");
          return {
            services: servicesOf(now),
            down: inState(after, now, "down"),
            moved: moved.filter((name) => running.includes(name)),
          };
        },
        120,
      );
      context.check(
        "the page shows the node",
        (await runMap(context)).includes(">not ready<"),
        true,
      );
      outages.endAll();
    });
  }
}

export const mapDrill: Declaration = {
  name: "map",
  description: "the map of each shape in a browser; a cluster loses nodes as its map forecasts",
  tools: [...ownerTools, "npm"],
  missing: () => failureOf(findChromium),
  run: async (context) => {
    const { options, signal } = context.stage;
    mkdirSync(options.directory, { recursive: true });
    await withBrowser({ signal }, (browser) => checkPages(context, browser));
    await checkCluster(context);
  },
};
