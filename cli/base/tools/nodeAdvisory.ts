/** The first release of each line that fixes CVE-2026-123866 and CVE-2026-111943. Node.js 25 has none. */
const lowestSafe = ["22.23.5", "24.22.3", "26.13.1"] as const;

/** Without the library of `config/base/versions.ts`, because every command loads this file. */
const isBefore = (release: string, limit: string): boolean => {
  const rank = (text: string): number =>
    text.split(".", 3).reduce((sum, part) => 1_000 * sum + parseInt(part), 0);
  return rank(release) < rank(limit);
};

/** Why a Node.js that runs hybrid, such as `24.5.0`, should be replaced. */
export function nodeAdvisory(
  release: string,
): { readonly seen: string; readonly fix: string } | undefined {
  const safe = lowestSafe.find((safeRelease) => parseInt(safeRelease) >= parseInt(release));
  if (safe === undefined || !isBefore(release, safe)) return undefined;
  return {
    seen: `${release} has known vulnerabilities`,
    fix: `install Node.js ${safe} or newer (docs/start/tools.md#your-machine)`,
  };
}
