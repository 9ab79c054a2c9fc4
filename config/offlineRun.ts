import { simulatedVariable } from "./simulatedRun";

/** Whether the program may connect to a URL. Simulated nodes exist only on loopback addresses. */
export const mayConnectTo = (url: string): boolean =>
  process.env[simulatedVariable] === undefined || new URL(url).hostname.startsWith("127.");
