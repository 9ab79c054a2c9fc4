import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";

/** The stack file of the cluster that the screens show. */
export const screensStackFile = (): string =>
  readFileSync(path.join(root, "tests", "screens", "Pulumi.main.yaml"), "utf8");

/** A screen that a page quotes. The groups are its file in `tests/screens`, and the quoted text. */
export const quotedScreens = /<!-- (tests\/screens\/\S+) -->\n\n```text\n([^]*?)```/g;
