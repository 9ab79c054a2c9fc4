import { type EntryFacts, siblingOf } from "./entry";

/* What the applications for language models share. */

/** The OpenAI API of `hybrid:inference`, in variables of these names. Empty if the owner names another one. */
export function clusterModels(
  { inferenceHostname, hasModelKeys, variables }: EntryFacts,
  urlVariable: string,
  keyVariable: string,
): { readonly env?: Record<string, string>; readonly secrets?: Record<string, unknown> } {
  // `OPENAI_API_BASE_URLS` replaces `OPENAI_API_BASE_URL`.
  const isNamed = variables.some((name) => name.startsWith(urlVariable));
  if (inferenceHostname === undefined || !hasModelKeys || isNamed) return {};
  return {
    env: { [urlVariable]: `https://${inferenceHostname}/v1` },
    secrets: { [keyVariable]: { inference: "client" } },
  };
}

/** The names of the first applications with these `use`, for `calls`. */
export const namesOf = (facts: EntryFacts, ...uses: readonly string[]): string[] =>
  uses.flatMap((use) => siblingOf(facts, use)?.name ?? []);
