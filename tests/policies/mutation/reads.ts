import type { rules } from "../../../policies/rules";
import { type Subject, unknown, violationsOf, type Watch } from "../../support/violationsOf";
import type { Program } from "./mutants";
import { verdictOf } from "./verdicts";

type Read = Parameters<Watch>[0];
type Rule = (typeof rules)[number];

/** Name of a property for all resources of a type. */
const kindOf = ({ subject, side, path }: Read): string =>
  `${subject.type} ${side} ${path.map((key) => (/^\d+$/.test(key) ? "*" : key)).join(".")}`;

/** One property of each name that a rule reads. */
export async function readsOf(rule: Rule, program: Program): Promise<ReadonlyMap<string, Read>> {
  const reads = new Map<string, Read>();
  await violationsOf(rule, program, {}, (read) => {
    const kind = kindOf(read);
    if (!reads.has(kind)) reads.set(kind, read);
  });
  return reads;
}

const unknownAt = (value: unknown, [key, ...rest]: readonly string[]): unknown => {
  if (key === undefined) return unknown;
  if (Array.isArray(value)) {
    const list: readonly unknown[] = value;
    return list.with(Number(key), unknownAt(list[Number(key)], rest));
  }
  const record = value as Readonly<Record<string, unknown>>;
  return { ...record, [key]: unknownAt(record[key], rest) };
};

/** The program with one unknown property. */
const withUnknown = (program: Program, { subject, side, path }: Read): Program =>
  program.map((candidate): Subject =>
    candidate.type === subject.type && candidate.name === subject.name
      ? { ...candidate, [side]: unknownAt(candidate[side] ?? {}, path) as Record<string, unknown> }
      : candidate,
  );

/**
 * Verdict of a rule with one unknown property. A resource rule gets only the resource with this
 * property, unless it is a component.
 */
export function verdictWithout(
  rule: Rule,
  program: Program,
  read: Read,
): ReturnType<typeof verdictOf> {
  const changed = withUnknown(program, read);
  const { type, name } = read.subject;
  const isOne = (subject: Subject): boolean => subject.type === type && subject.name === name;
  const isAlone = !("validateStack" in rule || type.startsWith("hybrid:"));
  return verdictOf(rule, { program: isAlone ? changed.filter(isOne) : changed });
}
