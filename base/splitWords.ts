/** The words of a text, such as a list that is written over several lines. */
export const splitWords = (text: string): string[] => text.trim().split(/\s+/);
