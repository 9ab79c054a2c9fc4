import { readFileSync } from "node:fs";
import { decodeText } from "../../config/file/yamlText";

/** The text of a file that the owner may have saved in UTF-16, or with a byte order mark. */
export const readText = (file: string): string => decodeText(readFileSync(file));

/** The first three names of a list. */
export const firstNames = (names: readonly string[]): string =>
  names.slice(0, 3).join(", ") + (names.length > 3 ? ", …" : "");
