import { writeFileSync } from "node:fs";
import path from "node:path";
import type { RunResult } from "../../../base/processes";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
import type { RunProgram } from "../../base/machine";
import { maskSecrets } from "../../base/terminal/printable";

export interface RcloneCall {
  readonly args: readonly string[];
  readonly input?: Buffer | undefined;
  readonly signal: AbortSignal | undefined;
  readonly variables?: Readonly<Record<string, string>>;
  /** Trusted in place of the public roots. */
  readonly roots?: string | undefined;
  /** Masked in `stderr`. */
  readonly secrets?: readonly string[];
  readonly timeoutSeconds?: number;
}

const flags = {
  rclone: ["--ask-password=false", "--stats=0", "--log-level=ERROR"],
  restic: ["--no-lock", "--no-cache"],
} as const;

/** Some versions of rclone exit if `AWS_CA_BUNDLE` is set, so its value is passed in rclone's own variable. */
export function rcloneEnvironment(): NodeJS.ProcessEnv {
  const { AWS_CA_BUNDLE: authorities, ...rest } = process.env;
  return authorities === undefined ? rest : { RCLONE_CA_CERT: authorities, ...rest };
}

async function withRoots<Result>(
  roots: string | undefined,
  use: (variables: NodeJS.ProcessEnv) => Promise<Result>,
): Promise<Result> {
  if (!roots) return use({});
  return withTemporaryFolder("bucket", (folder) => {
    const file = path.join(folder, "ca.pem");
    writeFileSync(file, roots);
    return use({ RCLONE_CA_CERT: file });
  });
}

/** Runs rclone or restic, whatever its exit code. restic starts rclone, and gets none of the owner's `RESTIC_*`. */
export async function runWithRclone(
  run: RunProgram,
  program: "rclone" | "restic",
  call: RcloneCall,
): Promise<RunResult> {
  const { args, input, signal, variables, roots, secrets = [], timeoutSeconds } = call;
  signal?.throwIfAborted();
  const env = Object.entries(rcloneEnvironment()).filter(([name]) => !name.startsWith("RESTIC_"));
  const result = await withRoots(roots, (trust) =>
    run(program, [...args, ...flags[program]], {
      input,
      env: Object.fromEntries(env),
      variables: { ...variables, ...trust },
      ...(signal && { signal }),
      ...(timeoutSeconds && { timeoutSeconds }),
    }),
  );
  if (result.code !== 0) signal?.throwIfAborted();
  return { ...result, stderr: maskSecrets(result.stderr.trim(), secrets) };
}
