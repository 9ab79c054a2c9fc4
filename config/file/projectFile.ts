import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { editFix, entryEditFix, type Fix, textFix } from "../problems/fix";
import { nearest } from "../../base/nearest";
import { formatValue, type Problem } from "../problems/problem";
import { formatCount } from "./yamlLimits";
import { decodeText, EncodingError } from "../../base/text";

type Failure = Pick<Problem, "message"> & Fix;

/** Whether a relative path stays in its directory. */
export const staysInside = (name: string): boolean =>
  !path.isAbsolute(name) && path.normalize(name).split(path.sep)[0] !== "..";

/** An existing file with a similar name. */
function similarFile(directory: string, name: string): string | undefined {
  const { dir, base } = path.posix.parse(name.replaceAll("\\", "/"));
  const parent = path.join(directory, dir);
  if (!staysInside(dir) || !existsSync(parent) || !statSync(parent).isDirectory()) return undefined;
  const names = readdirSync(parent);
  const meant = names.includes(base) ? base : nearest(base, names);
  return meant === undefined ? undefined : path.posix.join(dir, meant);
}

function read(directory: string, name: string, maximumBytes: number): string | Failure {
  const got = formatValue(name);
  const outside = (how: string): Failure => ({
    message: `expected a relative path inside the project, got ${got}${how}`,
    ...editFix("write the path of a copy in the project, relative to the stack file"),
  });
  if (!staysInside(name)) return outside("");
  const file = path.join(directory, name);
  if (!existsSync(file)) {
    const meant = similarFile(directory, name);
    return {
      message: `expected a file, got ${got}, which does not exist`,
      ...editFix(
        meant === undefined
          ? "correct the path, or create the file relative to the stack file"
          : `write ${meant}`,
      ),
    };
  }
  if (!staysInside(path.relative(realpathSync(directory), realpathSync(file)))) {
    return outside(", a link to a file outside it");
  }
  const status = statSync(file);
  if (!status.isFile()) {
    const kind = status.isDirectory() ? "a directory" : "a special file";
    const fix = entryEditFix("name each file in an entry of its own");
    return { message: `expected a file, got ${got}, which is ${kind}`, ...fix };
  }
  if (status.size > maximumBytes) {
    const message = `expected a file of at most ${formatCount(maximumBytes)} bytes, got ${got} with ${formatCount(status.size)}`;
    return { message, ...textFix(`shorten ${name}`) };
  }
  return decodeText(readFileSync(file)).replaceAll(/\r\n?/g, "\n");
}

/**
 * Reads a text file that a stack file names. The result is the same for each encoding and each kind of line
 * end, so that a checkout on another system changes nothing.
 */
export function readProjectFile(
  directory: string,
  name: string,
  maximumBytes: number,
): string | Failure {
  try {
    return read(directory, name, maximumBytes);
  } catch (error) {
    if (error instanceof EncodingError) {
      return {
        message: `expected a text in UTF-8, got ${formatValue(name)}, whose line ${error.line} is binary or has another encoding`,
        ...textFix(`save ${name} as UTF-8`),
      };
    }
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    const message = `expected a readable file, got ${formatValue(name)} with the error ${code}`;
    return { message, ...textFix(`check the path and the permissions of ${name}`) };
  }
}
