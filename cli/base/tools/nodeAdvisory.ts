/** The first supported release that fixes CVE-2026-123866 and CVE-2026-111943. */
const lowestSafe = "26.13.1";

/** Without the library of `base/versions.ts`, because every command loads this file. */
const isBefore = (release: string, limit: string): boolean => {
  const rank = (text: string): number =>
    text.split(".", 3).reduce((sum, part) => 1_000 * sum + parseInt(part), 0);
  return rank(release) < rank(limit);
};

/** Why a Node.js that runs hybrid, such as `26.5.0`, should be replaced. */
export function nodeAdvisory(
  release: string,
): { readonly seen: string; readonly fix: string } | undefined {
  if (!isBefore(release, lowestSafe)) return undefined;
  return {
    seen: `${release} has known vulnerabilities`,
    fix: `install Node.js ${lowestSafe} or newer (docs/start/tools.md#your-machine)`,
  };
}
