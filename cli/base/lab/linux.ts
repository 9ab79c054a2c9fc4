/** Why this machine cannot run the lab or a drill; undefined on Linux. */
export const linuxProblem = (): string | undefined =>
  process.platform === "linux"
    ? undefined
    : `the lab and the drills need Linux, got ${process.platform === "darwin" ? "macOS" : process.platform}. ` +
      "Fix: run them in a Linux VM. 'hybrid preview' and 'hybrid map' show a stack without the lab";

/** @throws Error on another system than Linux */
export function requireLinux(): void {
  const problem = linuxProblem();
  if (problem !== undefined) throw new Error(problem);
}
