/** Environment variable that is set if the providers are simulated. */
export const offlineVariable = "HYBRID_OFFLINE";

/** Whether the program may connect to a URL. Simulated nodes exist only on loopback addresses. */
export const mayConnectTo = (url: string): boolean =>
  process.env[offlineVariable] === undefined || new URL(url).hostname.startsWith("127.");
