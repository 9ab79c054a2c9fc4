/** Environment variable that limits the downloads of charts: `on` (the default), `local` or `off`. */
export const downloadsVariable = "HYBRID_CHART_DOWNLOADS";

/** Why the chart at a URL must not be downloaded; undefined if it may. */
export function forbiddenDownload(url: string): string | undefined {
  const setting = (process.env[downloadsVariable] ?? "").trim().toLowerCase();
  if (["", "on"].includes(setting) || (setting === "local" && isLoopback(url))) return undefined;
  return `it is not in the cache, and ${downloadsVariable} is ${JSON.stringify(setting)}`;
}

export const isLoopback = (url: string): boolean =>
  /^127(\.\d+){3}$/.test(URL.parse(url)?.hostname ?? "");
