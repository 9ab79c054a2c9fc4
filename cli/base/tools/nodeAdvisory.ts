/** The first release of each line that distrusts eMudhra's compromised authorities. Node.js 25 has none. */
const lowestSafe = ["22.23.4", "24.22.1", "26.12.1"] as const;

/** Without the library of `config/versions.ts`, because every command loads this file. */
const isBefore = (release: string, other: string): boolean => {
  const rank = (text: string): number =>
    text.split(".", 3).reduce((sum, part) => 1_000 * sum + parseInt(part), 0);
  return rank(release) < rank(other);
};

/** Why a Node.js that runs hybrid, such as `24.5.0`, should be replaced. */
export function nodeAdvisory(
  release: string,
): { readonly seen: string; readonly fix: string } | undefined {
  const safe = lowestSafe.find((one) => parseInt(one) >= parseInt(release));
  if (safe === undefined || !isBefore(release, safe)) return undefined;
  return {
    seen: `${release} trusts compromised certificate authorities (CVE-2026-111943)`,
    fix: `install Node.js ${safe} or newer (docs/tools.md#your-machine)`,
  };
}
