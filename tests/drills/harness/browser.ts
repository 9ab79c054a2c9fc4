import { accessSync, constants } from "node:fs";
import path from "node:path";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { CannotRunError } from "./cannotRunError";

/* Headless Chromium for drills. Their tools in the Makefile include `$(LAB_PACKAGES)`. */

/** For tests outside of `tests/drills/`, where the package does not resolve. */
export type { Browser, BrowserContext, Page };

export interface BrowserOptions {
  /** The address, or `<address>:<port>`, of each host name or pattern such as `*.example.org`. No other name resolves. */
  readonly hosts?: Readonly<Record<string, string>>;
  /** Closes the browser. */
  readonly signal?: AbortSignal;
}

const flags = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--no-proxy-server",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** @throws CannotRunError if neither `CHROMIUM` nor `PATH` has the program */
export function findChromium({ CHROMIUM: own, PATH = "" } = process.env): string {
  const onPath = ["chromium", "chromium-browser", "google-chrome"].flatMap((name) =>
    PATH.split(path.delimiter).map((directory) => path.join(directory, name)),
  );
  const found = (own ? [own] : onPath).find(isExecutable);
  if (found !== undefined) return found;
  throw new CannotRunError(
    own
      ? `CHROMIUM: must be the path of a program, got '${own}'. Fix: correct or unset it`
      : "chromium is not on PATH. Fix, as root: apt-get install chromium; or set CHROMIUM to its path",
  );
}

/** Runs `work` with a browser that has an empty profile, and closes the browser afterwards. */
export async function withBrowser<T>(
  { hosts = {}, signal }: BrowserOptions,
  work: (browser: Browser) => Promise<T>,
): Promise<T> {
  const executablePath = findChromium();
  const { chromium } = await import("playwright-core");
  const rules = [
    ...Object.entries(hosts).map(([name, address]) => `MAP ${name} ${address}`),
    "MAP * ~NOTFOUND",
    "EXCLUDE localhost",
    "EXCLUDE 127.*",
  ];
  const browser = await chromium.launch({
    executablePath,
    args: [...flags, `--host-resolver-rules=${rules.join(", ")}`],
    // The drill handles Ctrl-C.
    handleSIGINT: false,
  });
  const close = (): void => void browser.close();
  signal?.addEventListener("abort", close);
  try {
    signal?.throwIfAborted();
    return await work(browser);
  } finally {
    signal?.removeEventListener("abort", close);
    await browser.close();
  }
}

/** What axe finds on the page, as `<rule>: <selectors>`. */
export async function accessibilityProblems(page: Page): Promise<readonly string[]> {
  const { source } = (await import("axe-core")).default;
  // Unlike a script element, this is not subject to the Content Security Policy of the page.
  await page.evaluate(source);
  return page.evaluate<string[]>(
    `axe.run({ rules: { "target-size": { enabled: true } } }).then(({ violations }) =>
      violations.map(({ id, nodes }) => id + ": " + nodes.map(({ target }) => target).join(", ")))`,
  );
}
