/** Environment variable of an engine with simulated vendors. The endpoints of its stack file do not exist. */
export const simulatedVariable = "HYBRID_SIMULATED_VENDORS";

/** Whether this process runs with simulated vendors and nodes. */
export const isSimulated = (): boolean => process.env[simulatedVariable] !== undefined;

/** Environment variable of the offline preview, with one of `offlineRuns`. It never has the state of the real stack. */
export const offlinePreviewVariable = "HYBRID_OFFLINE_PREVIEW";

export const offlineRuns = {
  /** A preview against an empty state. */
  empty: "true",
  /** The deployment of the revision of `--base`. Its program runs as in a preview, and the engine stores the result. */
  base: "base",
  /** The preview against the state of that deployment. */
  change: "change",
} as const;

export const isOfflinePreview = (): boolean => process.env[offlinePreviewVariable] !== undefined;

export const isOfflineRun = (kind: keyof typeof offlineRuns): boolean =>
  process.env[offlinePreviewVariable] === offlineRuns[kind];

/** Whether the program may connect to a URL. Only the lab has simulated nodes that answer, on loopback addresses. */
export const mayConnectTo = (url: string): boolean =>
  !isSimulated() || (!isOfflinePreview() && new URL(url).hostname.startsWith("127."));

/** Marks a command that the lab has started. It runs in the working directory, with the lab's tools and passphrase. */
export const insideLabVariable = "HYBRID_INSIDE_LAB";

export const isInsideLab = (): boolean => process.env[insideLabVariable] !== undefined;
