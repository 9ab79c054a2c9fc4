/** What a rule reports, before it becomes text. */
interface Violation {
  /** What is wrong, without a final period. */
  readonly problem: string;
  readonly fix: string;
}

/** CrossGuard takes a violation as one string. */
export const violationText = ({ problem, fix }: Violation): string => `${problem}. Fix: ${fix}`;
