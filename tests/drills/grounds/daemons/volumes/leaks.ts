import { gunzipSync } from "node:zlib";

const isGzip = (content: Buffer): boolean => content[0] === 0x1f && content[1] === 0x8b;

/** The keys of the objects in which a text is readable, as they are or after decompression. */
export const objectsWith = (
  text: string,
  objects: readonly { readonly key: string; readonly content: Buffer }[],
): readonly string[] =>
  objects
    .filter(({ content }) => (isGzip(content) ? gunzipSync(content) : content).includes(text))
    .map(({ key }) => key);
