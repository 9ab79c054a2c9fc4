import arrows from "../../tools/scripts/layers.json";

/** The other folders that each layer may import. Lint enforces them. */
const imports: Readonly<Record<string, readonly string[]>> = arrows;

export const layerNames: readonly string[] = Object.keys(imports);

/** Stands for the manual and each other page, beside the layers. */
export const pages = "docs";

export const withLowerLayers = (layer: string): readonly string[] => [
  layer,
  ...(imports[layer] ?? []),
];

/** What an owner runs. A process that a test starts can load all of it. */
export const productLayers: readonly string[] = withLowerLayers("cli");

/** Undefined for a file outside of the layers, such as the Makefile or `tests/support`. */
export function layerOf(file: string): string | undefined {
  if (file.startsWith("tests/drills/")) return "drills";
  if (/^platform\/features\/[^/]+\/lab\.ts$/.test(file)) return "lab";
  return layerNames.find((layer) => file.startsWith(`${layer}/`));
}

export const isPage = (file: string): boolean =>
  file.startsWith("docs/") || (file.endsWith(".md") && !file.startsWith("tests/"));

export const isTest = (file: string): boolean => file.endsWith(".test.ts");
