/** Environment variable of an engine with simulated vendors. The endpoints of its stack file do not exist. */
export const simulatedVariable = "HYBRID_SIMULATED_VENDORS";

/** Whether this process runs with simulated vendors and nodes. */
export const isSimulated = (): boolean => process.env[simulatedVariable] !== undefined;

/** Whether the program may connect to a URL. Simulated nodes exist only on loopback addresses. */
export const mayConnectTo = (url: string): boolean =>
  !isSimulated() || new URL(url).hostname.startsWith("127.");

/** Environment variable of the offline preview. Its state is empty, whatever the real stack has. */
export const offlinePreviewVariable = "HYBRID_OFFLINE_PREVIEW";

export const isOfflinePreview = (): boolean => process.env[offlinePreviewVariable] !== undefined;

/** Marks a command that the lab has started. It runs in the working directory, with the lab's tools and passphrase. */
export const insideLabVariable = "HYBRID_INSIDE_LAB";

export const isInsideLab = (): boolean => process.env[insideLabVariable] !== undefined;
