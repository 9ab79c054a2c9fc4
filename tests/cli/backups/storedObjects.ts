import path from "node:path";
import type { FakeProgram } from "../../support/runHybrid";

/** The bucket `backups`, for the listings of rclone. The drill `life` has the real program and an S3 server. */
export class StoredObjects {
  /** The time of each, by its key. */
  public readonly objects: Record<string, Date> = {};
  public isReadable = true;

  public readonly rclone: FakeProgram = (args) => {
    if (!this.isReadable) return { code: 1, stderr: "connection refused" };
    const folder = `${(args[1] ?? "").replace("store:backups/", "").replace(/\/$/, "")}/`;
    const below = Object.entries(this.objects)
      .filter(([key]) => key.startsWith(folder))
      .map(([key, time]) => ({ Path: key.slice(folder.length), ModTime: time, Size: 1 }));
    if (args[0] === "lsf")
      return { stdout: below.map(({ Path }) => Path.replace(/\/.*/, "/")).join("\n") };
    const pattern = (args[args.indexOf("--include") + 1] ?? "").replace(/^\//, "");
    return { stdout: JSON.stringify(below.filter(({ Path }) => path.matchesGlob(Path, pattern))) };
  };
}
