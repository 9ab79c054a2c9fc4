import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import type { Settings } from "../../../../config/sections/settings";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { features } from "../../../../platform/features";

export const showcaseText = (): string =>
  readFileSync(path.join(__dirname, "Pulumi.showcase.yaml"), "utf8");

export const settingsOfText = (text: string): Settings =>
  parseSettings(text, "map", undefined, root, features);
