import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runPulumiSync } from "../../base/pulumi/process";
import { projectDirectory } from "../../base/root";
import { StackFileError } from "./stackFile";

/** By the reason of the engine. */
const fixes: readonly (readonly [reason: RegExp, fix: string])[] = [
  [/aliasing/, "use fewer aliases"],
  [
    /\btab\b|cannot start any token/,
    "remove the tabs there, also from empty lines, or put the text in quotes",
  ],
  [/control characters/, "remove the invisible characters"],
  [/escape/, "write the character itself, without a backslash"],
  [/cannot decode|!!binary/, "remove the tag that begins with !!"],
  [/invalid map key/, 'put each text that begins with { or [ in quotes, such as "{{ name }}"'],
  [/incompatible YAML/, "remove the line with %YAML"],
];

/**
 * Lets the engine's own parser read the text of a stack file. It rejects some forms of valid YAML 1.2. Without an
 * installed engine, nothing is checked.
 *
 * @throws StackFileError with the engine's reason
 */
export function checkWithEngine(stack: string, text: string): void {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-syntax-"));
  try {
    // The engine reads a project file with the same parser, and needs no stack and no passphrase for it.
    writeFileSync(path.join(directory, "Pulumi.yaml"), text);
    const { stderr } = runPulumiSync(["stack", "ls"], {
      cwd: directory,
      env: {
        PATH: [path.join(projectDirectory(), ".tools", "bin"), process.env["PATH"]].join(
          path.delimiter,
        ),
        HOME: directory,
        PULUMI_HOME: directory,
        PULUMI_BACKEND_URL: `file://${directory}`,
      },
    });
    const found = /invalid YAML file: yaml: (?:line (\d+): )?(.*)/.exec(stderr);
    if (found === null) return;
    const [, line, reason = ""] = found;
    const place = line === undefined ? "" : `line ${line} or the next one: `;
    const fix =
      fixes.find(([pattern]) => pattern.test(reason))?.[1] ??
      "put the texts there in quotes, and write one key in each line";
    throw new StackFileError(
      `Pulumi.${stack}.yaml: ${place}Pulumi cannot read the file: ${reason}`,
      fix,
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
