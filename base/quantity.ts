/** The binary suffixes of a quantity, with their factors. */
export const binarySuffixes = {
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** Powers of ten. */
const decimalSuffixes = { n: -9, u: -6, m: -3, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };

const grammar = /^([+-]?(?:\d+\.?\d*|\.\d+))(?:([KMGTPE]i)|([numkMGTPE])|[eE]([+-]?\d+))?$/;

/**
 * The value of a Kubernetes quantity, such as `250m`, `1.5Gi` or `12e6`. Undefined if it is invalid or negative:
 * the API server accepts no negative request, limit or size.
 */
export function parseQuantity(quantity: unknown): number | undefined {
  if (typeof quantity !== "string" && typeof quantity !== "number") return undefined;
  const [, number, binary, decimal, exponent = "0"] = grammar.exec(String(quantity).trim()) ?? [];
  if (number === undefined) return undefined;
  const power = decimal ? decimalSuffixes[decimal as keyof typeof decimalSuffixes] : exponent;
  const factor = binary ? binarySuffixes[binary as keyof typeof binarySuffixes] : 1;
  const value = Number(`${number}e${power}`) * factor;
  return value < 0 ? undefined : value;
}
