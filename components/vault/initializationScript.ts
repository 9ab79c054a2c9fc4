import { createHash } from "node:crypto";
import { scriptFile } from "../../base/kubernetes/scriptFile";
import type { ConfigurationStep } from "./configurationSteps";
import { type Flavor, vaultUrls } from "./flavors";
import { breakGlassMount } from "./names";
import { accessorMark } from "./policies";

export interface InitializationArgs {
  readonly flavor: Flavor;
  readonly steps: readonly ConfigurationStep[];
  /** Whether key holders initialize and unseal Vault. The job then waits for them. */
  readonly isUnsealedManually: boolean;
  /** Number of Vault servers; default: three. */
  readonly serverCount?: number;
  /** Mount paths in the job: script and steps, files of `secretField`, and a volume in memory. */
  readonly directories: {
    readonly files: string;
    readonly secrets: string;
    readonly memory: string;
  };
  /** File with the service account token of the job. */
  readonly accountTokenFile: string;
}

const scriptName = "initialize.sh";
/** The steps with `usesRootToken`. `stepsFile` contains them too. */
const rootStepsFile = "root-steps";
const stepsFile = "steps";
const bodyFile = (index: number): string => `${String(index)}.json`;

/** One line for each step: verb, list, entry, path, body file, secret field, secret file. */
function table(
  steps: readonly ConfigurationStep[],
  isIncluded: (step: ConfigurationStep) => boolean,
): string {
  const row = ({ verb, path, unless, secretField }: ConfigurationStep, index: number): string =>
    [
      verb ?? "write",
      unless?.list ?? "-",
      unless?.entry ?? "-",
      path,
      bodyFile(index),
      secretField?.field ?? "-",
      secretField?.file ?? "-",
    ].join(" ");
  return steps.map((step, index) => (isIncluded(step) ? `${row(step, index)}\n` : "")).join("");
}

const runbook = "docs/runbooks/vault.md";

/** Commands that run while Vault is not initialized. */
function initializeCommands({ flavor, isUnsealedManually }: InitializationArgs): string {
  const { binary, variablePrefix } = flavor;
  if (isUnsealedManually) {
    return `echo "waiting until the key holders initialize Vault: ${runbook}"
  sleep 10`;
  }
  // Vault returns the root token only once, so the timeout is long.
  return `echo "initializing Vault"
  ${variablePrefix}_CLIENT_TIMEOUT=10m ${binary} operator init -address=${vaultUrls(flavor)[0] ?? ""} -format=json \\
    -recovery-shares=1 -recovery-threshold=1 >"$result.new"
  mv "$result.new" "$result"`;
}

type StepsArgs = Pick<InitializationArgs, "flavor" | "steps" | "directories" | "accountTokenFile">;

/** The shell function that runs the lines of `table`. */
function runStepsFunction({ flavor: { binary }, directories, steps }: StepsArgs): string {
  const { files, secrets, memory } = directories;
  const fillIn = steps.some(({ body }) => JSON.stringify(body).includes(accessorMark))
    ? `
    if grep -q ${accessorMark} "${files}/$body"; then
      accessor=$(${binary} read -field=accessor sys/auth/kubernetes)
      sed "s/${accessorMark}/$accessor/" "${files}/$body" >${memory}/body.json
      set -- @${memory}/body.json
    fi`
    : "";
  return `run_steps() {
  while read -r verb list entry path body field file; do
    if [ "$list" != - ] && ${binary} read -field="$entry" "$list" >/dev/null 2>&1; then continue; fi
    if [ "$verb" = delete ]; then
      echo "deleting $path"
      ${binary} delete "$path" >/dev/null
      continue
    fi
    set -- "@${files}/$body"${fillIn}
    if [ "$field" != - ]; then set -- "$@" "$field=@${secrets}/$file"; fi
    echo "writing $path"
    ${binary} write "$path" "$@" >/dev/null
  done
}`;
}

function script(args: InitializationArgs): string {
  const { flavor, directories, accountTokenFile, isUnsealedManually } = args;
  const { binary, variablePrefix } = flavor;
  const { files, memory } = directories;
  const retryLogin = isUnsealedManually
    ? `echo "waiting for the initial root token, see ${runbook}"`
    : `attempt=$((attempt + 1))
    if [ "$attempt" -ge 30 ]; then
      echo "cannot log in to Vault. Fix, only if Vault has never stored a secret: ${runbook}, section 'Vault was never configured'" >&2
      exit 1
    fi`;
  // Key holders keep their shares themselves.
  const storeRecoveryKey = isUnsealedManually
    ? ""
    : `grep -v root_token "$result" >"$result.recovery"
  ${binary} write ${breakGlassMount}/recovery-key "init=@$result.recovery" >/dev/null`;
  return scriptFile(__dirname, "initialize.sh", {
    BINARY: binary,
    MEMORY: memory,
    SERVERS: vaultUrls(flavor).slice(0, args.serverCount).join(" "),
    ACCOUNT_TOKEN_FILE: accountTokenFile,
    RUN_STEPS: runStepsFunction(args),
    TOKEN_VARIABLE: `${variablePrefix}_TOKEN`,
    TIMEOUT_VARIABLE: `${variablePrefix}_CLIENT_TIMEOUT`,
    INITIALIZE: initializeCommands(args),
    RETRY_LOGIN: retryLogin,
    STORE_RECOVERY_KEY: storeRecoveryKey,
    ROOT_STEPS: `${files}/${rootStepsFile}`,
    STEPS: `${files}/${stepsFile}`,
  });
}

const bodyFiles = (steps: readonly ConfigurationStep[]): Readonly<Record<string, string>> =>
  Object.fromEntries(steps.map(({ body }, index) => [bodyFile(index), JSON.stringify(body)]));

/** Files of the initialization job: the script, the lists of steps, and the body of each step. */
export function initializationFiles(args: InitializationArgs): Readonly<Record<string, string>> {
  return {
    [scriptName]: script(args),
    [rootStepsFile]: table(args.steps, ({ usesRootToken }) => usesRootToken === true),
    [stepsFile]: table(args.steps, () => true),
    ...bodyFiles(args.steps),
  };
}

/** Files of a job that repeats steps until they succeed. It never initializes Vault. */
export function laterStepsFiles(args: StepsArgs): Readonly<Record<string, string>> {
  const { flavor, directories, steps, accountTokenFile } = args;
  const { binary, variablePrefix } = flavor;
  const laterScript = `#!/bin/sh
set -eu
# Each attempt is a process of its own: a shell ignores set -e within a condition.
if [ $# -eq 0 ]; then
  until /bin/sh "$0" attempt; do
    echo "trying again in 30 s"
    sleep 30
  done
  echo "done"
  exit
fi

${runStepsFunction(args)}

export ${variablePrefix}_CLIENT_TIMEOUT=30s
${variablePrefix}_TOKEN=$(${binary} write -field=token auth/kubernetes/login \\
  role=configuration jwt=@${accountTokenFile})
export ${variablePrefix}_TOKEN
trap '${binary} token revoke -self >/dev/null' EXIT
run_steps <${directories.files}/${stepsFile}
`;
  return { [scriptName]: laterScript, [stepsFile]: table(steps, () => true), ...bodyFiles(steps) };
}

/** Command that runs the script. */
export const initializationCommand = ({
  directories,
}: Pick<InitializationArgs, "directories">): readonly string[] => [
  "/bin/sh",
  `${directories.files}/${scriptName}`,
];

/** Short digest for the name of the job. */
export const digestOf = (files: Readonly<Record<string, string>>): string =>
  createHash("sha256").update(JSON.stringify(files)).digest("hex").slice(0, 10);
