import { worded } from "../../../config/problems/wording";

/** Text that is HTML already. Everything else is escaped. */
export class Markup {
  public constructor(public readonly text: string) {}
}

export type Content = Markup | string | number | false | undefined | readonly Content[];

const escaped = (text: string): string =>
  text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

function textOf(content: Content): string {
  if (content instanceof Markup) return content.text;
  if (content === false || content === undefined) return "";
  return typeof content === "object"
    ? content.map(textOf).join("")
    : escaped(worded(String(content)));
}

/** A template whose values stay text, also in quoted attributes. */
export const markup = (parts: TemplateStringsArray, ...values: readonly Content[]): Markup =>
  new Markup(parts.map((part, index) => part + textOf(values[index])).join(""));

export const gibibytes = (mebibytes: number): string => String(Math.round(mebibytes / 102.4) / 10);

export const euros = (amount: number): string => `${amount.toFixed(2)}\u00a0€`;
