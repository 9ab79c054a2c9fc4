import { readFileSync } from "node:fs";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";

const option = "--policy-pack-config";

/** Rejects a file of `--policy-pack-config` that is not JSON. The engine's own error names no file. */
export function checkPolicyConfigFiles(options: readonly string[]): void {
  const words = options.flatMap((word) => word.split(/(?<=^--policy-pack-config)=/));
  const lists = words.filter((_, index) => words[index - 1] === option);
  for (const file of lists.flatMap((list) => list.split(",")).filter(Boolean)) {
    try {
      JSON.parse(readFileSync(file, "utf8").replace(/^\s*$/, "{}"));
    } catch (error) {
      throw new FixableError(
        `${file}: expected JSON in UTF-8 without a byte order mark: ${messageOf(error)}`,
        "correct the file, or move its settings to hybrid:policy",
        { cause: error },
      );
    }
  }
}
