import { writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import type { ClusterMap } from "../../../../cli/commands/map/model";
import { mapPage } from "../../../../cli/commands/map/page";
import { failuresOf } from "../../../../config/model/cluster/failureImpact";
import { accessibilityProblems } from "../../harness/browser";
import type { DrillContext } from "../../harness/drill";

/** Runs checks on a map, which must log no error and request nothing but its own file. */
export async function onPage(
  context: DrillContext,
  browser: Browser,
  map: ClusterMap,
  checks: (page: Page) => Promise<void>,
): Promise<void> {
  const file = path.join(context.stage.options.directory, "drill.html");
  writeFileSync(file, mapPage(map));
  const { href } = pathToFileURL(file);
  const page = await browser.newPage({ viewport: { width: 1_360, height: 860 } });
  const events: string[] = [];
  page.on("request", (request) => request.url().startsWith(href) || events.push(request.url()));
  page.on("pageerror", ({ message }) => events.push(message));
  page.on("console", (message) => events.push(message.text()));
  await page.goto(href);
  await checks(page);
  context.check("errors and requests", events, []);
  await page.close();
}

const heading = (page: Page): Promise<string> => page.locator(".impact h2:visible").innerText();

const lostNodes = (page: Page): Promise<string[]> => page.locator(".lost > button").allInnerTexts();

const overflows = (page: Page): Promise<boolean> =>
  page.evaluate("document.documentElement.scrollWidth > innerWidth");

/** Clicks each node, host and site, and the link. */
export async function checkClicks(
  context: DrillContext,
  page: Page,
  { settings }: ClusterMap,
): Promise<void> {
  const seen = new Set<string>();
  const headings = new Set<string>();
  const buttons = await page.locator("[aria-pressed]").all();
  for (const button of buttons) {
    await button.click();
    seen.add((await lostNodes(page)).sort().join());
    headings.add(await heading(page));
  }
  const expected = failuresOf(settings).map(({ failure }) =>
    (failure.nodes ?? []).toSorted().join(),
  );
  context.check(
    "the clicks mark the failures of the preview",
    [...seen].sort(),
    [...new Set(expected)].sort(),
  );
  context.check("each click has its own result", headings.size, buttons.length);
}

/** Looks at a failure on a wide screen, in the dark, and on a small phone. */
export async function checkLooks(context: DrillContext, page: Page): Promise<void> {
  context.check("axe, wide", await accessibilityProblems(page), []);
  context.check("scrolls sideways, wide", await overflows(page), false);
  await page.setViewportSize({ width: 320, height: 640 });
  await page.emulateMedia({ colorScheme: "dark" });
  await page.keyboard.press("Escape");
  await page.locator(".node > button").first().click();
  context.check("scrolls sideways, 320 px", await overflows(page), false);
  const { y = Infinity } = (await page.locator(".impact h2:visible").boundingBox()) ?? {};
  context.check("the result of a tap is on the screen", y < 640, true);
  // The result covers a part of the diagram, whose colors axe then cannot read.
  await page.setViewportSize({ width: 320, height: 4_000 });
  context.check("axe, dark phone", await accessibilityProblems(page), []);
}

export async function checkKeyboard(context: DrillContext, page: Page): Promise<void> {
  const focused = (): Promise<string | undefined> =>
    page.evaluate("document.activeElement.dataset.fails");
  const reached: string[] = [];
  const count = await page.locator("[aria-pressed], summary").count();
  for (let step = 0; step < count; step += 1) {
    await page.keyboard.press("Tab");
    const id = await focused();
    if (id !== undefined) reached.push(id);
  }
  context.check(
    "Tab reaches every failure",
    reached.length,
    await page.locator("[aria-pressed]").count(),
  );
  await page.keyboard.press("Shift+Tab");
  await page.keyboard.press("Enter");
  context.check("Enter selects", await heading(page), "If gpu-0 fails");
  await page.reload();
  context.check("the URL keeps the selection", await lostNodes(page), ["gpu-0"]);
  await page.getByRole("button", { name: "Reset" }).press("Space");
  context.check(
    "Reset returns the focus",
    [await focused(), await lostNodes(page)],
    ["node-gpu-0", []],
  );
  await page.keyboard.press("Space");
  await page.keyboard.press("Escape");
  context.check("Escape resets", await heading(page), "As planned");
}

export async function checkPrint(context: DrillContext, page: Page): Promise<void> {
  await page.emulateMedia({ colorScheme: "dark", media: "print" });
  const background = "getComputedStyle(document.querySelector('.card')).backgroundColor";
  context.check("print is light", await page.evaluate(background), "rgb(255, 255, 255)");
  await page.evaluate(
    "addEventListener('beforeprint', () => { window.folded = document.querySelectorAll('details:not([open])').length })",
  );
  await page.pdf();
  context.check("folded lists in print", await page.evaluate("window.folded"), 0);
  context.check("open lists afterwards", await page.locator("details[open]").count(), 0);
}
