import type { ParsedStackFile } from "./parsedStackFile";
import { parseStackFile } from "./stackText";

let last: ParsedStackFile | undefined;

/** `parseStackFile` for callers that only read the result. A command reads its stack file many times, and parsing is slow. */
export const sharedParse = (text: string): ParsedStackFile =>
  last?.text === text ? last : (last = parseStackFile(text));
