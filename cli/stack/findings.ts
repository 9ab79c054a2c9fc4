import type { Problem } from "../../config/problems/problem";

/** A finding of a check at which a deployment of the stack file stops. */
export interface StandingFinding {
  readonly problem: Problem;
  /** With its fix, and the exemption that allows it. */
  readonly text: string;
}

interface Context {
  readonly findings: readonly StandingFinding[];
  readonly terminal: { readonly warn: (text: string) => void };
}

/** For a command that goes on after a finding, and prints no other warning of the stack file. */
export function nameFindings({ findings, terminal }: Context): void {
  for (const { text } of findings) terminal.warn(text);
}
