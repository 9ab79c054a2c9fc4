import { existsSync } from "node:fs";
import path from "node:path";

export interface ChartSource {
  /** A folder, an archive, the name of a chart in `repository`, or a URL such as `oci://…`. */
  readonly chart: string;
  readonly repository?: string | undefined;
  /** Default: the newest. */
  readonly version?: string | undefined;
  /** Whether the OCI registry has no TLS. */
  readonly plainHttp?: boolean | undefined;
  /** Whether the provider downloads the dependencies that a folder lacks: as declared, or as its lock file has them. */
  readonly dependencies?: "declared" | "locked" | undefined;
}

/** The path of a chart that needs no download. */
export function localChart(
  { chart, repository }: ChartSource,
  directory: string,
): string | undefined {
  const file = path.resolve(directory, chart);
  return !repository && existsSync(file) ? file : undefined;
}

/** Where a repository or a registry has the archive of a chart. */
export interface PublishedChart {
  readonly url: URL;
  /** Its SHA-256, if the repository states it. */
  readonly digest?: string | undefined;
  readonly authorization?: string | undefined;
}
