import { hash } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { isExactVersion } from "./chartVersion";
import { cacheDirectory } from "../cacheDirectory";
import { replaceFile } from "../replaceFile";
import type { ChartSource } from "./chartSource";

/* A cache that cannot be read or written only costs time. It has no entry for a version range. */

function entryOf({ chart, repository = "", version }: ChartSource): string | undefined {
  if (!isExactVersion(version)) return undefined;
  const key = hash("sha256", JSON.stringify([repository.replace(/\/+$/, ""), chart, version]));
  return path.join(cacheDirectory(process.env), "charts", `${key}.tgz`);
}

export function cachedArchive(source: ChartSource): Buffer | undefined {
  const entry = entryOf(source);
  try {
    return entry === undefined ? undefined : readFileSync(entry);
  } catch {
    return undefined;
  }
}

/** Another run sees the entry only when it is complete. */
export function keepInCache(source: ChartSource, archive: Buffer): void {
  const entry = entryOf(source);
  try {
    if (entry !== undefined) replaceFile(entry, archive);
  } catch {
    // The next run downloads the chart again.
  }
}

export function dropFromCache(source: ChartSource): void {
  const entry = entryOf(source);
  try {
    if (entry !== undefined) rmSync(entry);
  } catch {
    // Each run checks the entry again.
  }
}
