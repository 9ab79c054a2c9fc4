import { FixableError } from "../../base/fixableError";

/** Something that a command needs cannot be had. A check then reports "unknown", with the problem and the fix. */
export class UnavailableError extends FixableError {
  public constructor(
    problem: string,
    public override readonly fix: string,
  ) {
    super(problem, fix);
  }
}

/** A program that a command runs is not installed. */
export class NotInstalledError extends UnavailableError {
  public constructor(
    public readonly program: string,
    fix: string,
  ) {
    super(`${program} is not installed`, fix);
  }
}
