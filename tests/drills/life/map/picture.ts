import path from "node:path";
import { clusterMap, mapPage } from "../../../../cli/commands/map/page";
import { command } from "../../../../cli/base/command/runMain";
import { root } from "../../../../base/root";
import { withBrowser } from "../../harness/browser";
import { settingsOfText, showcaseText } from "./showcase";

/* `node start.js tests/drills/life/map/picture.ts` draws the picture of docs/operate/everyday.md#status. The page prefers the font Inter. */

const width = 1_280;

command((signal) =>
  withBrowser({ signal }, async (browser) => {
    const page = await browser.newPage({ viewport: { width, height: 1_000 }, colorScheme: "dark" });
    await page.setContent(mapPage(clusterMap(settingsOfText(showcaseText()))));
    await page.getByRole("button", { name: "home-1" }).click();
    const { y = 0, height = 0 } = (await page.locator(".impact").boundingBox()) ?? {};
    const file = path.join(root, "docs/operate/map.png");
    await page.screenshot({ path: file, clip: { x: 0, y: 0, width, height: y + height + 20 } });
    console.log(file);
    return 0;
  }),
);
