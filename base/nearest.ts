/** Levenshtein distance. */
function editDistance(from: string, to: string): number {
  let previous = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (const [row, left] of Array.from(from).entries()) {
    const current = [row + 1];
    for (const [column, right] of Array.from(to).entries()) {
      current.push(
        Math.min(
          (previous[column + 1] ?? Infinity) + 1,
          (current[column] ?? Infinity) + 1,
          (previous[column] ?? Infinity) + (left === right ? 0 : 1),
        ),
      );
    }
    previous = current;
  }
  return previous[to.length] ?? Infinity;
}

/** The most similar known name; undefined if more than a third of its characters differ. */
export function nearest(name: string, known: readonly string[]): string | undefined {
  const [best] = known
    .map((candidate) => ({
      candidate,
      distance: editDistance(name.toLowerCase(), candidate.toLowerCase()),
    }))
    .filter(({ candidate, distance }) => distance * 3 <= Math.max(candidate.length, 3))
    .sort((left, right) => left.distance - right.distance);
  return best?.candidate;
}

/**
 * Whether a name differs from a known one only in letter case, in the order of its letters, or by one
 * character. Stricter than `nearest`: for places where unknown names are valid too.
 */
export function isTypoOf(name: string, known: string): boolean {
  const [written, meant] = [name.toLowerCase(), known.toLowerCase()];
  const letters = (text: string): string => Array.from(text).sort().join("");
  const allowed = letters(written) === letters(meant) ? 2 : 1;
  return editDistance(written, meant) <= (meant.length < 6 ? 0 : allowed);
}

/** The known key that an unknown one means: a similar one, one with other letter order, or one with a unit. */
export function nearestKey(key: string, known: readonly string[]): string | undefined {
  const letters = (name: string): string => Array.from(name.toLowerCase()).sort().join("");
  return (
    nearest(key, known) ??
    known.find((name) => letters(name) === letters(key)) ??
    known.find((name) => name.replace(/([KMG]iB|Bytes|Seconds|Milliseconds|Euros)$/, "") === key)
  );
}
