/** Something that a command needs cannot be had. A check then reports "unknown", with the problem and the fix. */
export class UnavailableError extends Error {
  public constructor(
    public readonly problem: string,
    public readonly fix: string,
  ) {
    super(`${problem}. Fix: ${fix}`);
  }
}
