import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { screenWidth } from "../../cli/base/terminal/wrap";
import { root } from "../../base/root";
import { quotedScreens } from "../support/quotedScreens";

/* The drill `newcomer` compares these files with the output of the real commands. */

const textOf = (file: string): string => readFileSync(path.join(root, file), "utf8");
const screens = globSync("tests/screens/*.txt", { cwd: root });

it.each(screens)("%s fits the width of a screen", (file) => {
  expect(
    textOf(file)
      .split("\n")
      .filter(({ length }) => length > screenWidth),
  ).toEqual([]);
});

it("the manual quotes a screen as its file has it", () => {
  const quotes = globSync("docs/**/*.md", { cwd: root }).flatMap((page) => [
    ...textOf(page).matchAll(quotedScreens),
  ]);
  expect(quotes).not.toEqual([]);
  for (const [, file = "", quote = ""] of quotes)
    for (const part of quote.split("…\n")) expect(textOf(file)).toContain(part);
});
