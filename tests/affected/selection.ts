import { isPage, isTest, layerOf, pages } from "./layers";
import { wholeTree } from "./reach";

/** Changed files, and the tests that they can affect for one reason. */
export interface Choice {
  readonly reason: string;
  readonly files: readonly string[];
  readonly tests: readonly string[];
}

const [itself, everything] = ["itself", "everything"];

/** A layer, or one of `pages`, `itself` and `everything`. */
function subjectOf(file: string): string {
  if (isTest(file)) return itself;
  if (isPage(file)) return pages;
  // The tests of other layers share the support files of a feature.
  if (/^platform\/features\/[^/]+\/tests\//.test(file)) return everything;
  return layerOf(file) ?? everything;
}

export function choose(
  changed: readonly string[],
  tests: readonly string[],
  reachOf: (test: string) => ReadonlySet<string>,
): readonly Choice[] {
  const reaching = (subject: string): readonly string[] =>
    tests.filter((test) => reachOf(test).has(subject));

  function choiceFor(subject: string): Choice {
    const files = changed.filter((file) => subjectOf(file) === subject);
    switch (subject) {
      case everything:
        return { files, tests, reason: "in no layer, so every test" };
      case itself:
        return {
          files,
          tests: tests.filter((test) => files.includes(test)),
          reason: "the changed tests",
        };
      case pages:
        return { files, tests: reaching(pages), reason: "the tests that read pages" };
      default:
        return {
          files,
          tests: reaching(subject),
          reason: `the tests that can load, start or read ${subject}/`,
        };
    }
  }

  if (changed.length === 0) return [];
  return [
    ...[...new Set(changed.map(subjectOf))].map(choiceFor),
    { files: changed, tests: reaching(wholeTree), reason: "the tests that read the whole tree" },
  ];
}
