import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { writeFile } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { diskImageUrl, schematic } from "../../../../components/talosNode/machineConfig/schematic";
import { messageOf } from "../../../../base/messageOf";
import { CannotRunError } from "../../harness/cannotRunError";

/** The image that `hybrid init` names. */
export const isoUrl = (talosVersion: string): string =>
  diskImageUrl("metal", schematic([]).id, talosVersion);

/** The Image Factory serves checksums only in its enterprise edition, and answers 402 otherwise. */
const withoutChecksum = [402, 404];

/**
 * Downloads an image, and compares it with `<url>.sha256`. The factory builds an image at its first request, which
 * takes longer than the download of a tool may be silent.
 *
 * @returns its SHA-256, and whether that was compared
 * @throws CannotRunError if the host does not answer
 */
export async function downloadIso(url: string, file: string, signal: AbortSignal): Promise<string> {
  const get = (address: string): Promise<Response> =>
    fetch(address, { signal }).catch((error: unknown) => {
      signal.throwIfAborted();
      const reason = messageOf((error as Error).cause ?? error);
      throw new CannotRunError(
        `${address}: no answer, got ${reason}. Fix: connect to the internet, without a proxy`,
      );
    });
  const refusal = (address: string, { status }: Response): Error =>
    new Error(`${address}: HTTP status ${status}. Fix: check TALOS_VERSION, or try again later`);
  const image = await get(url);
  if (!image.ok || image.body === null) throw refusal(url, image);
  await writeFile(file, image.body);
  const hash = createHash("sha256");
  await pipeline(createReadStream(file), hash);
  const digest = hash.digest("hex");

  const checksum = await get(`${url}.sha256`);
  if (withoutChecksum.includes(checksum.status))
    return `${digest}, not compared: none is published`;
  if (!checksum.ok) throw refusal(`${url}.sha256`, checksum);
  const published = (await checksum.text()).slice(0, digest.length);
  if (published === digest) return `${digest}, as published`;
  throw new Error(
    `${url}: expected the SHA-256 ${published}, got ${digest}. Fix: run the drill again`,
  );
}
