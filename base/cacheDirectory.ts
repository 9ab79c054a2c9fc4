import { homedir } from "node:os";
import path from "node:path";

/** The directory of downloads that all projects of a user share. */
export function cacheDirectory({ HYBRID_CACHE, XDG_CACHE_HOME = "" }: NodeJS.ProcessEnv): string {
  if (HYBRID_CACHE) return path.resolve(HYBRID_CACHE);
  const base = path.isAbsolute(XDG_CACHE_HOME) ? XDG_CACHE_HOME : path.join(homedir(), ".cache");
  return path.join(base, "hybrid");
}
