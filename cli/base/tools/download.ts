import { createHash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { FixableError } from "../../../base/fixableError";
import { downloadChunks, StatusError } from "../../../base/http/downloadChunks";
import { messageOf } from "../../../base/messageOf";
import type { Installation } from "./installation";

const silentSeconds = 10;

/** The URL of a mirror or proxy may contain a password. */
export const withoutPasswords = (text: string): string => text.replaceAll(/\/\/[^/\s]*@/g, "//");

/** The host or the network failed. */
export class DownloadError extends FixableError {
  public constructor(
    message: string,
    public readonly status?: number,
  ) {
    super(withoutPasswords(message));
  }
}

/** The URL of a file of a release, which is given as `<host>/<path>`. */
export const urlOf = (file: string, { RELEASE_MIRROR }: NodeJS.ProcessEnv): string =>
  RELEASE_MIRROR ? `${RELEASE_MIRROR.replace(/\/+$/, "")}/${file}` : `https://${file}`;

/**
 * Downloads a URL to a file.
 *
 * @returns its SHA-256
 * @throws DownloadError
 */
export async function downloadFile(
  url: string,
  file: string,
  { env, interruption, progress }: Installation,
): Promise<string> {
  const digest = createHash("sha256");
  let total = 0;
  const onResponse = (headers: Headers): void => {
    total = Math.round(Number(headers.get("content-length")) / 1e6);
  };
  async function* chunks(): AsyncGenerator<Buffer> {
    try {
      const options = { env, signal: interruption, silentSeconds, onResponse };
      let size = 0;
      for await (const chunk of downloadChunks(new URL(url), options)) {
        digest.update(chunk);
        size += chunk.length;
        progress.status(`${Math.round(size / 1e6)}${total > 0 ? ` of ${total}` : ""} MB`);
        yield chunk;
      }
    } catch (error) {
      interruption.throwIfAborted();
      const status = error instanceof StatusError ? error.status : undefined;
      throw new DownloadError(`${url}: ${messageOf(error)}`, status);
    }
  }
  await writeFile(file, chunks());
  return digest.digest("hex");
}
